export { startLoneController } from './lone-controller.ts'
export { CLUSTER_ID, TestState, testConfig } from './test-state.ts'
