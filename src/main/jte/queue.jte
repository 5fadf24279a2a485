@import java.util.List
@import org.asaman.server.StoredWheelVerification
@param List<StoredWheelVerification> wheels
@param long waiting

@template.layout(title = "Queue", place = "queue", content = @`
<h2 class="title">Queue</h2>
<p class="summary" role="status">${waiting == 0 ? "Everything is verified." : waiting == 1 ? "1 wheel is still to be verified." : waiting + " wheels are still to be verified."}</p>
@if(!wheels.isEmpty())
@template.wheels(wheels = wheels)
@endif
`)
