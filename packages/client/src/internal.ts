export { watchScheduledCommits } from './consumer/offsets/scheduled-commits.ts'
export { RETRIED_TOPIC_HEADER } from './consumer/records/failed-records.ts'
export { withValidator } from './serde/validation/validated-serde.ts'
export { listStreamsOwners } from './streams-topics.ts'
