import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { findJava, kafkaJars, QUICK_START_FLAGS, runProgram, workspaceFolder } from '@ottla/rig'
import { bringWithNpm } from './brought-clients.ts'
import { ConsoleTools } from './console-tools.ts'
import { DriverClient } from './driver-client.ts'
import { type ForeignClient, NotHere } from './foreign-client.ts'
import { KcatClient } from './kcat-client.ts'
import { OwnClient } from './own-client.ts'

/** A client under test: one column of the results table. */
export interface ClientColumn {
  readonly name: string
  /** Whether the client needs Java, which excludes it from the normal test run. */
  readonly isJava: boolean
  /** Starts an instance of the client. Throws `NotHere` with installation advice if it is missing. */
  start(): Promise<ForeignClient>
}

export const clientColumns: readonly ClientColumn[] = [
  { name: 'kcat', isJava: false, start: () => KcatClient.start() },
  { name: 'kafka-python', isJava: false, start: () => startPython('kafka-python') },
  { name: 'confluent-kafka', isJava: false, start: () => startPython('confluent-kafka') },
  { name: 'kafkajs', isJava: false, start: () => startKafkaJs('kafkajs') },
  { name: 'ottla kafkajs', isJava: false, start: () => startKafkaJs('@ottla/kafkajs') },
  { name: 'platformatic', isJava: false, start: startPlatformatic },
  { name: 'ottla client', isJava: false, start: async () => new OwnClient() },
  { name: 'java 3.9.1', isJava: true, start: () => startJava('3.9.1') },
  { name: 'java 4.4.0', isJava: true, start: () => startJava('4.4.0') },
]

function driver(file: string): string {
  return join(workspaceFolder(), 'tools/conformance/drivers', file)
}

async function startPython(name: string): Promise<ForeignClient> {
  // Prefer Debian's Python, because other installations do not see Debian's packages.
  const python = existsSync('/usr/bin/python3') ? '/usr/bin/python3' : 'python3'
  await runProgram(python, ['--version']).catch((cause) => {
    throw new NotHere('Python 3 is not installed', { cause })
  })
  return DriverClient.start({ name, file: python, args: [driver(`${name}.py`)] })
}

function startKafkaJs(library: string): Promise<ForeignClient> {
  return DriverClient.start({ name: library, file: process.execPath, args: [driver('kafkajs.mjs'), library] })
}

const PLATFORMATIC = '@platformatic/kafka@2.20.0'

let platformaticFolder: Promise<string> | undefined

async function startPlatformatic(): Promise<ForeignClient> {
  platformaticFolder ??= bringWithNpm([PLATFORMATIC], (line) => process.stderr.write(`${line}\n`))
  const folder = await platformaticFolder.catch((cause: Error) => {
    throw new NotHere(`${PLATFORMATIC} could not be installed: ${cause.message}`, { cause })
  })
  return DriverClient.start({
    name: 'platformatic',
    file: process.execPath,
    args: [driver('platformatic.mjs')],
    env: { OTTLA_PLATFORMATIC: folder },
  })
}

async function startJava(version: string): Promise<ForeignClient> {
  const tools = await findJava().catch((cause: Error) => {
    throw new NotHere(cause.message, { cause })
  })
  const jars = await kafkaJars(version).catch((cause: Error) => {
    throw new NotHere(cause.message, { cause })
  })
  const args = [
    '-Xmx512M',
    ...QUICK_START_FLAGS,
    '-cp',
    join(jars, '*'),
    '-Dslf4j.internal.verbosity=ERROR',
    driver('Driver.java'),
  ]
  const console = new ConsoleTools(tools.java, jars, version)
  return DriverClient.start({ name: `java ${version}`, file: tools.java, args, console })
}
