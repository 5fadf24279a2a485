@import gg.jte.Content
@param String title
@param String place
@param Content content

<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title} – asaman</title>
<link rel="stylesheet" href="/style.css">
<link rel="alternate" type="application/atom+xml" title="Results" href="/feed.atom">
<script src="/live.js" defer></script>
</head>
<body>
<header class="masthead">
<h1><a href="/"><b>asaman</b> Wheels and their sources</a></h1>
<nav>
<a href="/" aria-current="${place.equals("overview") ? "page" : null}">Overview</a>
<a href="/queue" aria-current="${place.equals("queue") ? "page" : null}">Queue</a>
<form action="/search" role="search"><input name="q" type="search" aria-label="Find a project" placeholder="Find a project" maxlength="200"></form>
</nav>
</header>
<main>
${content}
</main>
</body>
</html>
