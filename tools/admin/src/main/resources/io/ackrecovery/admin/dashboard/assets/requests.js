// Sends requests, and puts their failures into words for the user.

import {json} from "./format.js";

/** Above the server's own limits for a request. */
const TIMEOUT_MILLIS = 180_000;

/**
 * Resolves to {ok, status, body}. Without an answer, the status is 0.
 *
 * @param access headers() returns the headers of a request
 */
export async function request(access, method, url, content = null) {
  try {
    // The server refuses commands without this content type, because other sites could send them.
    const headers = method === "POST" ? {...access.headers(), "Content-Type": "application/json"} : access.headers();
    const signal = AbortSignal.timeout(TIMEOUT_MILLIS);
    const response = await fetch(url, {method, headers, body: content && JSON.stringify(content), cache: "no-store", signal});
    // The server's own words are about an HTTP header.
    const body = response.status === 401 ? {error: "This needs a valid token. Try again to enter one."} : await json(response);
    return {ok: response.ok, status: response.status, body};
  } catch {
    return {ok: false, status: 0, body: {error: "The server did not answer."}};
  }
}

/**
 * For a request that the user waits for: asks for a token until the server accepts one, or the user cancels.
 *
 * @param isWanted whether the user still waits. Back closes a dialog, but not the question for a token above it
 */
export async function requestForUser(access, method, url, content = null, isWanted = () => true) {
  let answer;
  do {
    answer = await request(access, method, url, content);
  } while (answer.status === 401 && isWanted() && await access.ask() && isWanted());
  return answer;
}

/** Whether this status leaves the result open: a command may have been carried out, and a check may have missed something. */
export const isUncertain = (status) => status === 0 || status >= 500;

export async function command(access, url, isWanted, content = null) {
  const answer = await requestForUser(access, "POST", url, content, isWanted);
  if (answer.ok) {
    return answer;
  }
  const outcome = isUncertain(answer.status) ? "It is not known whether the command was carried out; see the history." : "Nothing was done.";
  return {...answer, body: {error: `${outcome} ${answer.body.error.replace(/^./, (first) => first.toUpperCase())}`}};
}
