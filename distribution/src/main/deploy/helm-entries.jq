# Tells the plug-in's entries in a list of containers, volumes, mounts or variables from those of the operator.

def variable($setting): "PULSAR_PREFIX_" + $setting;
def is_ours: .name | IN("ack-recovery", "ack-recovery-tools", "ack-recovery-cluster");
def is_our_provider: (.name | endswith("ProviderClassName")) and (.value // "" | startswith("io.ackrecovery."));
def is_our_setting: is_our_provider or (.name | startswith(variable("ackRecovery")));
