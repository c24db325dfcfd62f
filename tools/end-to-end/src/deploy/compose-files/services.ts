import { tmpdir } from 'node:os'
import { lastLines, runProgram } from '@ottla/rig'
import { CLIENTS, hostOf } from '../../cluster/network.ts'

/** The runner cannot tell whether a file works. */
export class NotJudged extends Error {}

/** A service as `docker-compose config` prints it. */
interface Definition {
  readonly image?: string
  readonly hostname?: string
  readonly container_name?: string
  readonly command?: readonly string[] | null
  readonly entrypoint?: readonly string[] | null
  readonly working_dir?: string
  readonly restart?: string
  readonly network_mode?: string
  readonly environment?: Readonly<Record<string, string | null>>
  readonly depends_on?: Readonly<Record<string, { readonly condition: string }>>
  readonly healthcheck?: { readonly test?: readonly string[]; readonly disable?: boolean }
  readonly networks?: Readonly<Record<string, { readonly aliases?: readonly string[] } | null>>
  readonly ports?: readonly { readonly target: number; readonly published?: string }[]
  readonly volumes?: readonly { readonly type: string; readonly source?: string; readonly target: string }[]
}

export interface Service extends Definition {
  readonly name: string
  readonly hostNames: readonly string[]
  readonly env: Readonly<Record<string, string>>
  /** The entry point and the command, as one string. */
  readonly script: string
  /** The Dockerfile's target that replaces the image. */
  readonly target: string | undefined
  /** A `step` uses the tools of an image, for example to create topics. */
  readonly kind: 'server' | 'step' | 'zookeeper' | 'other'
}

/** Patterns for the last part of an image's name. */
const TARGETS = {
  broker: /^(kafka(-native)?|cp-(enterprise-)?kafka|cp-server|confluent-local)$/,
  connect: /^(connect(-base)?|(cp-)?(kafka|server)-connect(-base|-datagen)?)$/,
  'schema-registry': /^cp-schema-registry$/,
  'rest-proxy': /^cp-kafka-rest$/,
  sql: /^(cp-)?ksql(db)?-server$/,
}
const START_SCRIPT = /docker\/(run|launch)|\/run\.sh|start-kafka|kafka-server-start|(^|entrypoint\.sh )start$/

export async function readServices(file: string): Promise<Service[]> {
  const args = [
    '--project-name',
    'trial',
    '--profile',
    '*',
    '--file',
    file,
    'config',
    '--no-consistency',
    '--format',
    'json',
  ]
  const { code, stdout, stderr } = await runProgram('docker-compose', args, {
    env: { PATH: process.env.PATH, HOME: tmpdir() },
  })
  if (code !== 0) throw new NotJudged(`Compose rejects the file: ${lastLines(stderr, 1)}`)
  // The output is a compose file again, in which a dollar sign is doubled.
  const definitions: Record<string, Definition> = JSON.parse(stdout.toString().split('$$').join('$')).services ?? {}
  const services = Object.entries(definitions).map(([name, definition]) => describeService(name, definition))
  if (!services.some(isBroker)) throw new NotJudged('no service runs a Kafka image that Ottla replaces')
  return services
}

export function isBroker({ target, kind }: Service): boolean {
  return target === 'broker' && kind === 'server'
}

/** Reads a broker's variable, such as `LOG_DIRS`, with the prefix of any image. */
export function readVariable({ env }: Service, name: string): string | undefined {
  return env[`KAFKA_CFG_${name}`] ?? env[`KAFKA_${name}`] ?? env[name]
}

export function describeService(name: string, definition: Definition): Service {
  const { image = '', environment = {}, networks = {}, entrypoint, command } = definition
  const imageName = image.split('/').at(-1)!.split(/[:@]/)[0]!
  const target = Object.entries(TARGETS).find(([, pattern]) => pattern.test(imageName))?.[0]
  const script = [...(entrypoint ?? []), ...(command ?? [])].join(' ').trim()
  const env = Object.fromEntries(
    Object.entries(environment).flatMap(([key, value]) => (value === null ? [] : [[key, replaceAddresses(value)]])),
  )
  const serves =
    script === '' || START_SCRIPT.test(script) || Object.keys(env).some((key) => /LISTENERS|ADVERTISED/.test(key))
  const isZooKeeper = imageName.endsWith('zookeeper') || script.includes('zookeeper-server-start')
  const kind = isZooKeeper ? 'zookeeper' : target === undefined ? 'other' : serves ? 'server' : 'step'
  const aliases = Object.values(networks).flatMap((network) => network?.aliases ?? [])
  const hostNames = [name, definition.hostname ?? name, definition.container_name ?? name, ...aliases]
  return { ...definition, name, hostNames, env, script, target, kind }
}

/** An IP address in a compose file is usually its author's machine, for which the sandbox stands. */
function replaceAddresses(value: string): string {
  return value.replace(/\b(?!127\.|0\.)\d{1,3}(\.\d{1,3}){3}\b/g, hostOf(CLIENTS))
}
