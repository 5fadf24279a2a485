@import java.util.List
@import org.asaman.server.StoredWheelVerification
@param List<StoredWheelVerification> wheels
@param boolean withNames = true

<table class="wheels">
<thead><tr>@if(withNames)<th scope="col">Package</th>@endif<th scope="col">Version</th><th scope="col">Result</th><th scope="col">Why</th><th scope="col" class="number">When (UTC)</th></tr></thead>
<tbody>
@for(StoredWheelVerification wheel : wheels)
<tr class="${wheel.statusLabel()}">
@if(withNames)<th scope="row"><a href="/project/${wheel.project()}">${wheel.project()}</a></th>@endif
<td class="of">@if(wheel.isDone())<a href="/wheel/${wheel.sha256()}">${wheel.version()}</a>@else${wheel.version()}@endif</td>
<td class="is"><span class="badge">${wheel.statusLabel()}</span></td>
<td class="why">${wheel.formatDetails()}</td>
<td class="number when"><time datetime="${wheel.changedAt().toString()}">${wheel.formatChangedAt()}</time></td>
</tr>
@endfor
</tbody>
</table>
