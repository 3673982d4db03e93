name: Bug
description: A log is not recovered, or a command, the dashboard or the plug-in does not work as documented
labels: [bug]
body:
  - type: markdown
    attributes:
      value: Report a security problem in private, see SECURITY.md. For the meaning of a warning or an error see docs/monitoring.md.
  - type: textarea
    id: description
    attributes:
      label: What happened, and what did you expect?
      description: If you can, add the steps to reproduce it.
    validations: {required: true}
  - type: input
    id: versions
    attributes:
      label: Versions
      description: Of Ack Recovery (`bin/ack-recovery --version`), Pulsar and the bookies.
      placeholder: Ack Recovery 3.0.0, Pulsar 4.0.8, BookKeeper 4.17.2
    validations: {required: true}
  - type: textarea
    id: inspect
    attributes:
      label: Output of inspect
      description: >-
        If it is about one subscription: `bin/ack-recovery inspect --metadata-url URL TOPIC --subscription NAME`. The command is read-only. The output
        has names of topics and subscriptions, and positions of messages, but no message content; replace names that are not public.
      render: text
  - type: textarea
    id: logs
    attributes:
      label: Log lines
      description: Of the broker or node that contain `Ack Recovery` or `Recovery`, from the first failure on.
      render: text
  - type: textarea
    id: settings
    attributes:
      label: Settings
      description: Lines of `broker.conf` that begin with `ackRecovery` or `transaction`, or of `conf/ack-recovery.conf`. Remove the token.
      render: text
