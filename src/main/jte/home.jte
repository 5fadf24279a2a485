@import org.asaman.server.ServerHomePageModel
@param ServerHomePageModel page
@param ServerHomePageModel newer

@template.layout(title = "Overview", place = "overview", content = @`
@if(page.completedCount() == 0)
<h2 class="title">No results for your wheels yet</h2>
<p class="summary">asaman verifies each package that you install from here.</p>
@else
@if(!page.flaggedWheels().isEmpty())
<h2 class="headline grave"><span class="figure">${page.flaggedWheels().size()}</span> <span class="rest">of ${page.completedCount()} ${page.completedCount() == 1 ? "wheel" : "wheels"} ${page.flaggedWheels().size() == 1 ? "needs" : "need"} a look</span></h2>
@else
<h2 class="headline match"><span class="figure">${page.matchingCount()}</span> <span class="rest">of ${page.completedCount()} ${page.completedCount() == 1 ? "wheel matches its source" : "wheels match their source"}</span></h2>
@endif
<p class="scope">What you install: wheels that somebody listed, downloaded or queued.</p>
@if(!page.flaggedWheels().isEmpty())
@template.wheels(wheels = page.flaggedWheels())
@endif
<div class="strip">
@for(var share : page.resultCounts().entrySet())
<span class="${share.getKey().toString()}" style="flex-grow: ${share.getValue()}"></span>
@endfor
</div>
<dl class="totals">
@for(var share : page.resultCounts().entrySet())
<div class="${share.getKey().toString()}"><dt>${share.getKey().toString()}</dt><dd>${share.getValue()}</dd></div>
@endfor
@if(page.pendingCount() > 0)
<div class="why"><dt><a href="/queue">in the queue</a></dt><dd>${page.pendingCount()}</dd></div>
@endif
</dl>
@endif
@if(!page.recentWheels().isEmpty())
<section class="block">
<div><h3>Latest results</h3><p>For the other wheels that you install.</p></div>
<div class="content">
@template.wheels(wheels = page.recentWheels())
</div>
</section>
@endif
@if(!newer.flaggedWheels().isEmpty() || !newer.recentWheels().isEmpty())
<section class="block" id="newer">
<div><h3>Newer releases</h3><p>Verified in advance. Nobody has asked for these wheels yet.</p></div>
<div class="content">
@if(!newer.flaggedWheels().isEmpty())
<p>Look at these before you upgrade:</p>
@template.wheels(wheels = newer.flaggedWheels())
@endif
@if(!newer.recentWheels().isEmpty())
<p>Latest results:</p>
@template.wheels(wheels = newer.recentWheels())
@endif
</div>
</section>
@endif
@if(page.dailyTotals().size() > 1)
<section class="block">
<div><h3>Trend</h3><p>The share of all wheels that match, since ${page.dailyTotals().getFirst().date().toString()}.</p></div>
<div class="content"><svg class="trend" viewBox="0 -4 600 88" preserveAspectRatio="none" role="img" aria-label="${page.formatTrendAltText()}"><polyline points="${page.formatTrendPoints()}"/></svg></div>
</section>
@endif
<section class="block">
<div><h3>Install from here</h3><p>pip, uv and poetry use it like any other index.</p></div>
<div class="content"><p><code>pip install -i ${page.indexUrl()} PACKAGE</code></p><p>${page.policy().description()}</p></div>
</section>
`)
