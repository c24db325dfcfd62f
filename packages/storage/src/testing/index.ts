export { openTestManager } from './test-logs.ts'
