import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { BrokerPlace, BrokerProgram } from './broker-program.ts'
import { lastLines, runProgram } from './child-program.ts'
import { findClassArchive } from './class-archive.ts'
import { findJava, kafkaJars } from './java.ts'

/** The heap and GC flags of Kafka's start script. */
export const START_SCRIPT_FLAGS = [
  '-Xmx1G',
  '-Xms1G',
  '-XX:+UseG1GC',
  '-XX:MaxGCPauseMillis=20',
  '-XX:InitiatingHeapOccupancyPercent=35',
]

/** The optimizing compiler and a concurrent collector cost a short test more CPU time than they save. */
export const QUICK_START_FLAGS = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC']

/** Describes a single Apache Kafka node in combined mode (broker and controller). */
export async function apacheKafka(version: string, { isForBenchmark = false } = {}): Promise<BrokerProgram> {
  const { java } = await findJava()
  const archive = isForBenchmark ? [] : await kafkaArchiveFlags(version)
  const flags = isForBenchmark ? START_SCRIPT_FLAGS : ['-Xmx1G', ...QUICK_START_FLAGS, ...archive]
  return describeKafka(version, { java, jars: await kafkaJars(version), flags, toolFlags: archive })
}

/** Returns the flags with which a JVM whose class path begins with `kafkaJars` starts faster. Benchmarks run without them. */
export async function kafkaArchiveFlags(version: string): Promise<string[]> {
  const [{ java }, jars] = [await findJava(), await kafkaJars(version)]
  return findClassArchive(java, jars, (flags) =>
    describeKafka(version, { java, jars, flags: ['-Xmx1G', ...QUICK_START_FLAGS, ...flags], toolFlags: [] }),
  )
}

function describeKafka(
  version: string,
  { java, jars, flags, toolFlags }: { java: string; jars: string; flags: string[]; toolFlags: string[] },
): BrokerProgram {
  const classPath = join(jars, '*')
  const run = (mainClass: string, ...args: string[]) =>
    runProgram(java, [...QUICK_START_FLAGS, ...toolFlags, '-cp', classPath, mainClass, ...args])
  return {
    name: `kafka ${version}`,
    // The single-node settings from Kafka's default server.properties.
    settings: {
      'offsets.topic.replication.factor': '1',
      'transaction.state.log.replication.factor': '1',
      'transaction.state.log.min.isr': '1',
      'share.coordinator.state.topic.replication.factor': '1',
      'share.coordinator.state.topic.min.isr': '1',
      // Kafka 4 enables the consumer protocol by default.
      ...(version.startsWith('3.') && { 'group.coordinator.rebalance.protocols': 'classic,consumer' }),
    },
    portCount: 2,
    async prepare(place) {
      writeFileSync(propertiesFile(place), propertiesOf(place))
      writeLogSettings(place)
      if (existsSync(join(place.folder, 'data', 'meta.properties'))) return
      const clusterId = lastLines((await run('kafka.tools.StorageTool', 'random-uuid')).stdout.toString(), 1)
      const format = await run('kafka.tools.StorageTool', 'format', '-t', clusterId, '-c', propertiesFile(place))
      if (format.code !== 0) throw new Error(`Kafka could not format ${place.folder}: ${format.stderr}`)
    },
    command: (place) => ({
      file: java,
      args: [
        ...flags,
        `-Dlog4j.configuration=file:${join(place.folder, 'log4j.properties')}`,
        `-Dlog4j2.configurationFile=${join(place.folder, 'log4j2.properties')}`,
        ...['-cp', classPath, 'kafka.Kafka', propertiesFile(place)],
      ],
    }),
  }
}

/** Configures Kafka to log only warnings and errors. Kafka 3 and 4 read different files. */
export function writeLogSettings({ folder }: BrokerPlace): void {
  writeFileSync(join(folder, 'log4j.properties'), log4j1)
  writeFileSync(join(folder, 'log4j2.properties'), log4j2)
}

function propertiesFile(place: BrokerPlace): string {
  return join(place.folder, 'server.properties')
}

function propertiesOf({ folder, ports, settings }: BrokerPlace): string {
  const [clientPort, controllerPort] = ports
  const all = {
    'process.roles': 'broker,controller',
    'node.id': '1',
    'controller.quorum.voters': `1@127.0.0.1:${controllerPort}`,
    'controller.listener.names': 'CONTROLLER',
    listeners: `PLAINTEXT://127.0.0.1:${clientPort},CONTROLLER://127.0.0.1:${controllerPort}`,
    'advertised.listeners': `PLAINTEXT://127.0.0.1:${clientPort}`,
    'log.dirs': join(folder, 'data'),
    ...settings,
  }
  return Object.entries(all)
    .map(([name, value]) => `${name}=${value}\n`)
    .join('')
}

const log4j1 = `log4j.rootLogger=WARN, stderr
log4j.appender.stderr=org.apache.log4j.ConsoleAppender
log4j.appender.stderr.layout=org.apache.log4j.PatternLayout
log4j.appender.stderr.layout.ConversionPattern=%p %m%n
`

const log4j2 = `status=error
appender.c.type=Console
appender.c.name=C
appender.c.target=SYSTEM_ERR
appender.c.layout.type=PatternLayout
appender.c.layout.pattern=%p %m%n
rootLogger.level=warn
rootLogger.appenderRef.c.ref=C
`
