export { AppProcess, compile } from './apps/app-process.ts'
export {
  ConnectProcess,
  type ConnectProgram,
  connectSettings,
  kafkaConnect,
  ottlaConnect,
  type TaskState,
} from './apps/connect-process.ts'
export { ConsoleProcess } from './apps/console-process.ts'
export { FilePipe } from './apps/file-pipe.ts'
export { kafkaMirror, MirrorProcess, ottlaMirror } from './apps/mirror-process.ts'
export { RegistryProcess } from './apps/registry-process.ts'
export { type RestProcess, startRestProcess } from './apps/rest-process.ts'
export { SqlProcess } from './apps/sql-process.ts'
export { startTablesProcess } from './apps/tables-process.ts'
export { BrokerProcess, externalBroker, type LaunchOptions } from './broker-process.ts'
export type { BrokerCommand, BrokerProgram } from './broker-program.ts'
export type { BrokerTarget } from './broker-target.ts'
export { type Browser, chromiumPath, launchBrowser, type Page } from './browser.ts'
export { adopt, lastLines, type ProgramResult, runProgram } from './child-program.ts'
export { type ClusterNodeOptions, kafkaNode, ottlaNode } from './cluster-node.ts'
export { FrameSplitter } from './frame-splitter.ts'
export { freePort, freePortRange, freePorts } from './free-port.ts'
export {
  driverPath,
  hasTableReaders,
  installTableEngines,
  startJavaCatalog,
  type TableQuery,
  TableReader,
  type TableRow,
  tableReadersPython,
} from './iceberg.ts'
export {
  debeziumPluginPath,
  findJava,
  findOldJava,
  flinkJars,
  ICEBERG_VERSION,
  icebergJars,
  type JavaTools,
  kafkaJars,
  kafkaShellJars,
  kafkaStreamsTestJars,
  kafkaTieringJars,
} from './java.ts'
export { apacheKafka, QUICK_START_FLAGS } from './kafka-program.ts'
export { SHORT_RUN_NODE_FLAGS } from './node-flags.ts'
export { startOpenSearch } from './opensearch.ts'
export { loadBuildScript, ottla, ottlaBuild, ottlaFile } from './ottla-program.ts'
export { ProcessFamily } from './process-family.ts'
export { cpuSecondsOf, type MemoryUse, memoryOf } from './process-use.ts'
export { randomOf } from './random.ts'
export { apiVersionsGreeting, RawConnection } from './raw-connection.ts'
export { Relay } from './relay.ts'
export { reportSkip } from './skips.ts'
export { makeTemporaryFolder } from './temporary-folder.ts'
export { NODE_IDS, ThreeNodes, type ThreeNodesOptions } from './three-nodes.ts'
export { ToolError } from './tool-error.ts'
export { until } from './until.ts'
export { cacheFolder, workspaceFolder } from './workspace.ts'
