"use strict";
/* Shows what changed on the server, while somebody looks. */
setInterval(async () => {
  if (document.hidden || document.querySelector(":focus-within input")) {
    return;
  }
  const answer = await fetch(location.href).catch(() => null);
  if (answer?.ok) {
    const now = new DOMParser().parseFromString(await answer.text(), "text/html").querySelector("main");
    const shown = document.querySelector("main");
    if (now && now.innerHTML !== shown.innerHTML) {
      shown.replaceWith(now);
    }
  }
}, 3000);
