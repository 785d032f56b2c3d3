package rsm

import (
	"strconv"

	"lab/kvsrv1/rpc"
	"lab/labrpc"
	tester "lab/tester1"
)

// An rsmSrv is the tester's service. Its state is the highest number that it has received.
type rsmSrv struct {
	rsm     *RSM
	highest int
}

func newRSMSrv(ends []*labrpc.ClientEnd, me int, disk *tester.Persister, maxRaftState int) []any {
	rs := &rsmSrv{}
	rs.rsm = MakeRSM(ends, me, disk, maxRaftState, rs)
	return []any{rs.rsm.Raft(), rs}
}

func (rs *rsmSrv) DoOp(request any) any {
	rs.highest = max(rs.highest, request.(int))
	return rs.highest
}

func (rs *rsmSrv) Snapshot() []byte { return []byte(strconv.Itoa(rs.highest)) }

func (rs *rsmSrv) Restore(snapshot []byte) { rs.highest, _ = strconv.Atoi(string(snapshot)) }

// Submit has the same name as the RSM's method, as in the course's tester.
func (rs *rsmSrv) Submit(number, highest *int) {
	if err, result := rs.rsm.Submit(*number); err == rpc.OK {
		*highest = result.(int)
	}
}
