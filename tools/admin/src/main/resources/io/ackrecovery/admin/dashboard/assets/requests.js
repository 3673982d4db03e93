// Sends requests for one or more recoveries.

import {json} from "./format.js";
import {completed} from "./release17.js";

/**
 * Resolves to {ok, status, body}, also if there is no answer.
 *
 * @param access headers() returns the headers of a request
 */
export async function request(access, method, url, content = null) {
  try {
    // The server refuses commands without this content type, because other sites could send them.
    const headers = method === "POST" ? {...access.headers(), "Content-Type": "application/json"} : access.headers();
    const response = await fetch(url, {method, headers, body: content && JSON.stringify(content), cache: "no-store"});
    return {ok: response.ok, status: response.status, body: completed(await json(response))};
  } catch (failure) {
    return {ok: false, status: 0, body: {error: `No answer from the server: ${failure.message}`}};
  }
}

/**
 * Asks the user for a token if the command needs one.
 *
 * @param access also has ask(), which resolves to false if the user enters no token, and forget()
 */
export async function command(access, url, content = null) {
  let answer = await request(access, "POST", url, content);
  if (answer.status === 401 && await access.ask()) {
    answer = await request(access, "POST", url, content);
  }
  if (answer.status === 401) {
    access.forget();
  }
  return answer;
}
