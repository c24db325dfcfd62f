// The contract for the user's own code, which consumers, queues, Streams and Connect share. See docs/internals/user-code.md.
export { BadRecordError, isBadRecord } from '@ottla/platform/internal/failure-details'
export { chooseWorst, createHealth, WORKING } from '../health.ts'
export { type CallContext, checkTimeout, isThenable, RunningCall } from './call-context.ts'
export { type Caller, CallRunner, type RunnerOptions } from './call-runner.ts'
export { type Call, CallSchedule, type Failure } from './call-schedule.ts'
export type { ExclusivePolicy } from './exclusive-options.ts'
export { type CompletePolicy, completePolicy, isOutage, judgeFailure } from './failure-policy.ts'
export { HandlerWatch } from './handler-watch.ts'
