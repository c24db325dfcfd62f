export { checkSink, type SinkScenario } from './check/check-sink.ts'
export { checkSource, type SourceScenario } from './check/check-source.ts'
export type { CheckOptions, CheckReport } from './check/run-scenarios.ts'
export type { SinkSystem } from './check/sink-scene.ts'
export type { SourceSystem } from './check/source-scene.ts'
export {
  type ConverterLine,
  checkConverter,
  checkTransform,
  lacksInput,
  type TransformLine,
} from './recorded-line.ts'
export { rewriteInternalRecord, rewriteMemberBytes } from './recorded-worker.ts'
export { runTransform } from './run-transform.ts'
