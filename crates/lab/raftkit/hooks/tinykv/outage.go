package tinykv

import (
	"reflect"
	"time"

	"raftkit/internal/sched"
	"raftkit/internal/trace"
)

const (
	// outageThreshold is how long all requests to a region must fail before the outage is traced.
	outageThreshold = 3 * time.Second
	// outageReportInterval is the interval between repeated reports of the same outage.
	outageReportInterval = time.Second
)

// A failure aggregates the requests to one store that failed with the same error.
type failure struct {
	store int
	error string // empty if there was no response
	count int
	// cost is the time that clients have lost to this failure. Failures are ranked by cost rather
	// than count, because one timeout costs more than many quick redirects.
	cost time.Duration
}

// An outage is a period during which no request to a region succeeds.
type outage struct {
	since, last, lastReport time.Time
	failures                []*failure
}

// outages holds the current outage of each region.
var outages = map[uint64]*outage{}

// StoreReplied is called when a request to a store completes. storeErr is a pointer to TinyKV's
// error message, or nil.
func StoreReplied(store, region uint64, hasResponse bool, storeErr any) {
	name := errorName(storeErr)
	trackOutage(store, region, hasResponse, name)
	switch {
	case name == "EpochNotMatch":
		sched.SleepMicros(staleEpochBackoff)
	case name != "" || !hasResponse:
		sched.SleepMicros(writeLatency)
	}
}

func trackOutage(store, region uint64, hasResponse bool, name string) {
	sched.KitLock.Lock()
	defer sched.KitLock.Unlock()
	o := outages[region]
	now := time.Now()
	if hasResponse && name == "" {
		if o != nil && !o.lastReport.IsZero() {
			trace.NewLine().AddInt("group", int(region)).AddInt("served", int(store)).Write()
		}
		delete(outages, region)
		return
	}
	if o == nil {
		o = &outage{since: now, last: now}
		outages[region] = o
	}
	worst := o.recordFailure(int(store), name, now)
	if duration := now.Sub(o.since); duration >= outageThreshold &&
		now.Sub(o.lastReport) >= outageReportInterval {
		o.lastReport = now
		l := trace.NewLine().AddInt("group", int(region)).AddInt("unserved", worst.store)
		l = l.AddInt("since", int(duration.Microseconds())).AddInt("times", worst.count)
		l.AddText("error", worst.error).Write()
	}
}

// recordFailure records a failed request and returns the failure with the highest cost.
func (o *outage) recordFailure(store int, name string, now time.Time) (worst *failure) {
	var same *failure
	for _, f := range o.failures {
		if f.store == store && f.error == name {
			same = f
		}
	}
	if same == nil {
		same = &failure{store: store, error: name}
		o.failures = append(o.failures, same)
	}
	same.count++
	same.cost += now.Sub(o.last)
	o.last = now
	worst = same
	for _, f := range o.failures {
		if f.cost > worst.cost {
			worst = f
		}
	}
	return worst
}

// errorName returns the name of the field that is set in a TinyKV error, such as "NotLeader". If no
// such field is set, it returns the error message.
func errorName(storeErr any) string {
	v := reflect.Indirect(reflect.ValueOf(storeErr))
	if v.Kind() != reflect.Struct {
		return ""
	}
	for i := range v.NumField() {
		if field := v.Field(i); field.Kind() == reflect.Pointer && !field.IsNil() {
			return v.Type().Field(i).Name
		}
	}
	if message := v.FieldByName("Message"); message.Kind() == reflect.String && message.Len() > 0 {
		return message.String()
	}
	return "Error"
}
