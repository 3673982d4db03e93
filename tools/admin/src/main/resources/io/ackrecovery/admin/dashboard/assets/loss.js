// The dialog that skips lost entries of a topic whose recovery has not stopped, and so has no row in the table.

import {byId, setText} from "./elements.js";
import {element, headedList, paragraphs, withClass} from "./finding.js";
import {gapText, shortName} from "./format.js";
import {command, requestForUser} from "./requests.js";
import {addMissing, missingText} from "./scope.js";

function whyNone(body) {
  return missingText(addMissing(body)) || (body.refused.length > 0 ? "Nothing can be skipped now." : "No cursor of this topic stops at lost entries.");
}

export function offerSkipInTopic({access, address, changes}) {
  const consent = byId("loss-consent");
  const confirm = byId("confirm-loss");
  const say = (text) => setText(byId("loss-message"), text);
  const offer = (isOffered) => {
    consent.checked = false;
    consent.parentElement.hidden = !isOffered;
    Object.assign(confirm, {hidden: !isOffered, disabled: true});
  };
  consent.addEventListener("change", () => { confirm.disabled = !consent.checked; });

  async function skip({node, topic, preview}, signal) {
    offer(false);
    say("Sending …");
    const url = `api/v1/brokers/${encodeURIComponent(node)}/losses/skip?${new URLSearchParams({topic})}`;
    const {ok, body} = await command(access, url, () => !signal.aborted, {preview});
    changes.report();
    if (!signal.aborted) {
      say(ok ? "The topic continues without this data. Each further ledger with a loss needs its own skip." : body.error);
      byId("loss-message").focus();
    }
  }

  address.showDialog("loss", byId("loss-dialog"), async ({topic}, signal) => {
    setText(byId("loss-title"), `What a skip leaves out of ${shortName({topic})}`);
    byId("loss-preview").replaceChildren();
    offer(false);
    say("Creating the preview …");
    const url = `api/v1/losses?${new URLSearchParams({scope: "brokers", topic})}`;
    const {ok, body} = await requestForUser(access, "GET", url, null, () => !signal.aborted);
    if (signal.aborted) {
      return;
    }
    const loss = ok && body.losses.find((each) => each.topic === topic);
    if (!loss) {
      byId("loss-preview").replaceChildren(...headedList("Unreadable entries", ok ? body.refused.map(({reason}) => reason) : []));
      say(ok ? whyNone(body) : `There is no preview: ${body.error}`);
      return;
    }
    byId("loss-preview").replaceChildren(withClass("loss", element("p", gapText(loss.gap))), ...paragraphs(loss.paragraphs));
    offer(!access.commandsRefused);
    say(access.commandsRefused ? `You can only read here: ${access.commandsRefused}.` : "");
    confirm.addEventListener("click", () => skip(loss, signal), {signal, once: true});
  });
}
