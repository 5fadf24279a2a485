package org.asaman.engine.service;

import java.util.List;
import org.asaman.engine.build.Job;
import org.asaman.engine.build.PublishedWheels;

/// What a run builds, and the published wheels that it takes.
record Work(List<Job> jobs, List<PublishedWheels.Request> published) {}
