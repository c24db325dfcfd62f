export { watchScheduledCommits } from './consumer/offsets/scheduled-commits.ts'
export { withValidator } from './serde/validation/validated-serde.ts'
export { listStreamsOwners } from './streams-topics.ts'
