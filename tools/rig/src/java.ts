import { randomUUID } from 'node:crypto'
import { existsSync, globSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { lastLines, runProgram } from './child-program.ts'
import { ToolError } from './tool-error.ts'
import { cacheFolder } from './workspace.ts'

export interface JavaTools {
  java: string
  version: string
}

/** Finds Java 25 or later in JAVA_HOME or on the PATH. Throws if there is none. */
export async function findJava(): Promise<JavaTools> {
  const home = process.env.JAVA_HOME
  const java = home === undefined ? 'java' : join(home, 'bin', 'java')
  const answer = await runProgram(java, ['-version']).catch((cause) => {
    throw new ToolError('Java is not installed (a JDK 25 or later is needed to run Apache Kafka and its clients)', {
      cause,
    })
  })
  const version = /version "(\d+)[^"]*"/.exec(answer.stderr)?.[1]
  if (version === undefined || Number(version) < 25) {
    throw new ToolError(`Java ${version ?? '(unknown)'} is too old: the tests need 25 or later`)
  }
  return { java, version }
}

/** Finds Debian's Java 17. The SASL code of Kafka before 3.9.1 calls a method that Java 25 no longer supports. */
export function findOldJava(): string {
  const [java] = globSync('/usr/lib/jvm/java-17-openjdk-*/bin/java')
  if (java === undefined)
    throw new ToolError("Kafka with ZooKeeper needs Java 17; install Debian's openjdk-17-jre-headless")
  return java
}

/**
 * Returns the directory with the jars of a Kafka version and their dependencies. Maven downloads them on first use,
 * unless OTTLA_KAFKA_HOME contains `VERSION/libs`.
 */
export function kafkaJars(version: string): Promise<string> {
  return jarsOf(version, 'libs')
}

/** Returns the directory with Kafka's metadata shell, which also needs the jars from `kafkaJars`. */
export function kafkaShellJars(version: string): Promise<string> {
  return jarsOf(version, 'shell', ['-DincludeArtifactIds=kafka-shell,jline,argparse4j'])
}

/** Returns the directory with Kafka's Connect worker and its file connectors. */
export function kafkaConnectJars(version: string): Promise<string> {
  return jarsOf(version, 'connect')
}

/** Returns the directory with Kafka's MirrorMaker 2. */
export function kafkaMirrorJars(version: string): Promise<string> {
  return jarsOf(version, 'mirror')
}

/** Returns the directory with Kafka Streams and its `TopologyTestDriver`. */
export function kafkaStreamsTestJars(version: string): Promise<string> {
  return jarsOf(version, 'streams-test')
}

/**
 * Returns the directory with the remote storage managers for Kafka: Aiven's plug-in with its file back end, and Kafka's
 * own LocalTieredStorage. They belong after `kafkaJars` on the class path.
 */
export function kafkaTieringJars(version: string): Promise<string> {
  const aiven = ['core', 'storage-filesystem'].map((name) => [
    'io.aiven',
    `tiered-storage-for-apache-kafka-${name}`,
    '1.0.0',
  ])
  const dependencies = [['org.apache.kafka', 'kafka-storage', version, 'test'], ...aiven]
  return download(
    join(cacheFolder('kafka', version), 'tiering'),
    `the remote storage managers for Kafka ${version}`,
    dependencies,
  )
}

const MORE_ARTIFACTS: Readonly<Record<string, readonly string[]>> = {
  connect: ['connect-runtime', 'connect-file'],
  'streams-test': ['kafka-streams', 'kafka-streams-test-utils'],
  mirror: ['connect-runtime', 'connect-mirror'],
}

async function jarsOf(version: string, name: string, filter: readonly string[] = []): Promise<string> {
  const given = process.env.OTTLA_KAFKA_HOME
  if (given !== undefined && existsSync(join(given, version, name))) return join(given, version, name)
  const dependencies = kafkaDependencies(version, MORE_ARTIFACTS[name] ?? [])
  return download(join(cacheFolder('kafka', version), name), `Apache Kafka ${version} (${name})`, dependencies, filter)
}

/** Returns a `plugin.path` with one of Debezium's connectors, such as `postgres`, in a version such as `2.7.4.Final`. */
export async function debeziumPluginPath(connector: string, version: string): Promise<string> {
  const path = join(cacheFolder('debezium', version), connector)
  const dependency = ['io.debezium', `debezium-connector-${connector}`, version]
  await download(join(path, 'jars'), `Debezium ${version} (${connector})`, [dependency])
  return path
}

/** Returns the directory with an embedded Flink SQL, its JSON format and its Kafka connector. */
export function flinkJars(version: string, connectorVersion: string): Promise<string> {
  const parts = ['clients', 'table-api-java', 'table-runtime', 'table-planner-loader', 'json', 'csv', 'connector-base']
  return download(
    join(cacheFolder('flink', version), `csv-rocksdb-kafka-${connectorVersion}`),
    `Apache Flink ${version}`,
    [
      ...[...parts, 'statebackend-rocksdb'].map((part) => ['org.apache.flink', `flink-${part}`, version]),
      ['org.apache.flink', 'flink-sql-connector-kafka', connectorVersion],
    ],
  )
}

export const ICEBERG_VERSION = '1.12.0'
const HADOOP = ['api', 'runtime'].map((part) => ['org.apache.hadoop', `hadoop-client-${part}`, '3.5.0'])

/** Returns the directory with Apache Iceberg's reader, its REST catalog and its Connect sink. */
export function icebergJars(): Promise<string> {
  const parts = ['core', 'data', 'parquet', 'orc', 'kafka-connect']
  return download(join(cacheFolder('iceberg', ICEBERG_VERSION), 'jars'), `Apache Iceberg ${ICEBERG_VERSION}`, [
    ...parts.map((part) => ['org.apache.iceberg', `iceberg-${part}`, ICEBERG_VERSION]),
    // The servlet of the REST catalog is published with the tests.
    ['org.apache.iceberg', 'iceberg-core', ICEBERG_VERSION, 'tests'],
    ['org.eclipse.jetty', 'jetty-servlet', '11.0.24'],
    ['org.xerial', 'sqlite-jdbc', '3.55.0.0'],
    ...HADOOP,
  ])
}

/** Returns the directory with Iceberg's plug-in for Spark 4.1, and a Hadoop that runs on Java 25, which Spark's own does not. */
export function icebergSparkJars(): Promise<string> {
  const dependency = ['org.apache.iceberg', 'iceberg-spark-runtime-4.1_2.13', ICEBERG_VERSION]
  return download(join(cacheFolder('iceberg', ICEBERG_VERSION), 'spark'), "Iceberg's plug-in for Spark", [
    dependency,
    ...HADOOP,
  ])
}

/** Returns the directory with the archive of an OpenSearch server without plug-ins. */
export function openSearchArchive(version: string): Promise<string> {
  const dependency = ['org.opensearch.distribution.integ-test-zip', 'opensearch', version, '', 'zip']
  return download(join(cacheFolder('opensearch', version), 'archive'), `OpenSearch ${version}`, [dependency])
}

/** The group, artifact and version of a Maven dependency. */
type Dependency = readonly string[]

async function download(
  jars: string,
  what: string,
  dependencies: readonly Dependency[],
  filter: readonly string[] = [],
): Promise<string> {
  if (existsSync(jars)) return jars

  await runProgram('mvn', ['-v']).catch((cause) => {
    throw new ToolError(`Maven is not installed (it brings the jars of ${what})`, { cause })
  })
  process.stderr.write(`Downloading ${what} with Maven into ${jars} (once)\n`)
  // Download into a temporary directory and rename it, so that an interrupted download never looks complete.
  const partial = `${jars}.${randomUUID()}`
  mkdirSync(partial, { recursive: true })
  const pom = join(partial, 'pom.xml')
  writeFileSync(pom, pomOf(dependencies))
  const goals = ['dependency:copy-dependencies', `-DoutputDirectory=${partial}`, '-DincludeScope=runtime', ...filter]
  const runMaven = () => runProgram('mvn', ['-q', '-B', '-f', pom, ...goals], { timeoutMs: 600_000 })
  // Maven does not lock its repository, so a download can fail while another test downloads the same files.
  const maven = await runMaven().then((result) => (result.code === 0 ? result : runMaven()))
  if (maven.code !== 0) {
    rmSync(partial, { recursive: true })
    throw new ToolError(`Maven could not bring ${what}: ${lastLines(maven.stdout.toString(), 5)}`)
  }
  try {
    renameSync(partial, jars)
  } catch (error) {
    if (!existsSync(jars)) throw error
    // Another download has finished first.
    rmSync(partial, { recursive: true })
  }
  return jars
}

function kafkaDependencies(version: string, more: readonly string[]): Dependency[] {
  const isFour = Number(version.split('.')[0]) >= 4
  return [
    ['org.apache.kafka', 'kafka_2.13', version],
    ['org.apache.kafka', 'kafka-tools', version],
    ['org.apache.kafka', 'kafka-shell', version],
    ...more.map((artifact) => ['org.apache.kafka', artifact, version]),
    // Kafka's tools and our Java driver need Jackson, which kafka-tools declares only with `provided` scope.
    ['com.fasterxml.jackson.core', 'jackson-databind', isFour ? '2.21.2' : '2.16.2'],
    ...(isFour ? [['org.apache.logging.log4j', 'log4j-slf4j-impl', '2.25.4']] : []),
  ]
}

function pomOf(dependencies: readonly Dependency[]): string {
  const rows = dependencies.map(
    ([group, artifact, wanted, classifier = '', type = 'jar']) =>
      `<dependency><groupId>${group}</groupId><artifactId>${artifact}</artifactId><version>${wanted}</version><classifier>${classifier}</classifier><type>${type}</type></dependency>`,
  )
  return `<project><modelVersion>4.0.0</modelVersion>
<groupId>ottla</groupId><artifactId>kafka-jars</artifactId><version>1</version>
<dependencies>${rows.join('\n')}</dependencies></project>
`
}
