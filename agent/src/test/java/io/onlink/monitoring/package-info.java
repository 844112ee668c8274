/** Tests dashboards, alert rules and runbooks, also with promtool and with a Prometheus that scrapes real agents. */
@NullMarked
package io.onlink.monitoring;

import org.jspecify.annotations.NullMarked;
