@import org.asaman.server.ProjectVerificationStatus
@param ProjectVerificationStatus page

@template.layout(title = page.name(), place = "project", content = @`
<h2 class="title">${page.name()}</h2>
<p class="summary">${page.formatSummary()}</p>
<section class="block">
<div><h3>Releases</h3><p>What is known of its wheels.</p></div>
<div class="content">
@template.wheels(wheels = page.wheels(), withNames = false)
</div>
</section>
<section class="block">
<div><h3>Badge</h3><p>For the pages of your own project.</p></div>
<div class="content"><p><img src="/badge/${page.name()}.svg" alt="${page.formatSummary()}"></p><p><code>/badge/${page.name()}.svg</code></p></div>
</section>
`)
