package raftkit

import (
	"reflect"
	"time"
)

const (
	// unservedTime is how long all requests to a region must fail before this is traced.
	unservedTime = 3 * time.Second
	// unservedInterval is the interval between repeated reports.
	unservedInterval = time.Second
)

// A failure aggregates the requests to one store that failed with the same error.
type failure struct {
	store int
	error string // empty if there was no response
	times int
	// cost is the time that clients have lost to this failure. A hundred quick redirects matter
	// less than one timeout.
	cost time.Duration
}

// An outage is a period during which no request to a region succeeds.
type outage struct {
	since, last, told time.Time
	failures          []*failure
}

// outages holds the current outage of each region.
var outages = map[uint64]*outage{}

// StoreReplied is called when a request to a store completes. problem is a pointer to TinyKV's
// error message, or nil.
func StoreReplied(store, region uint64, hasAnswer bool, problem any) {
	name := errorName(problem)
	trackOutage(store, region, hasAnswer, name)
	switch {
	case name == "EpochNotMatch":
		sleep(staleEpochTime)
	case name != "" || !hasAnswer:
		sleep(write)
	}
}

func trackOutage(store, region uint64, hasAnswer bool, name string) {
	kitLock.Lock()
	defer kitLock.Unlock()
	o, now := outages[region], time.Now()
	if hasAnswer && name == "" {
		if o != nil && !o.told.IsZero() {
			newLine().number("group", int(region)).number("served", int(store)).write()
		}
		delete(outages, region)
		return
	}
	if o == nil {
		o = &outage{since: now, last: now}
		outages[region] = o
	}
	worst := o.add(int(store), name, now)
	if lasts := now.Sub(o.since); lasts >= unservedTime && now.Sub(o.told) >= unservedInterval {
		o.told = now
		l := newLine().number("group", int(region)).number("unserved", worst.store)
		l = l.number("since", int(lasts.Microseconds())).number("times", worst.times)
		l.text("error", worst.error).write()
	}
}

// add records a failed request and returns the failure with the highest cost.
func (o *outage) add(store int, name string, now time.Time) (worst *failure) {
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
	same.times++
	same.cost, o.last = same.cost+now.Sub(o.last), now
	worst = same
	for _, f := range o.failures {
		if f.cost > worst.cost {
			worst = f
		}
	}
	return worst
}

// errorName returns the name of the error's populated field, such as "NotLeader", or else its
// message.
func errorName(problem any) string {
	v := reflect.Indirect(reflect.ValueOf(problem))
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
