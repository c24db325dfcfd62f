import { existsSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { cacheFolder, lastLines, runProgram, ToolError } from '@ottla/rig'

interface Peer {
  readonly packageName: string
  readonly version: string
  /** The optional dependencies that it needs, with their versions. */
  readonly peers?: readonly string[]
  /** Compiles the native code of a package that has none prebuilt on npm. */
  readonly build?: (packageFolder: string) => Promise<void>
}

/** The third-party clients, by the name of their driver. */
const peers: Readonly<Record<string, Peer>> = {
  kafkajs: { packageName: 'kafkajs', version: '2.2.4' },
  platformatic: { packageName: '@platformatic/kafka', version: '2.20.0' },
  // Its native code asks for Node.js 24, so npm would leave that optional package out.
  'kafka-crab-js': {
    packageName: 'kafka-crab-js',
    version: '5.0.0',
    peers: [`kafka-crab-js-${process.platform}-${process.arch}${process.platform === 'linux' ? '-gnu' : ''}@5.0.0`],
  },
  confluent: { packageName: '@confluentinc/kafka-javascript', version: '1.9.1', build: buildWithLibrdkafka },
}

/** The release series of librdkafka for which the chosen version of Confluent's client was written. */
const LIBRDKAFKA = 'librdkafka=2.14'
const STEP_MS_MAX = 600_000

/**
 * Installs the peer clients in the cache, once per Node version because some have native code. Returns the project
 * directory of each client, by name.
 */
export async function installPeers(isWanted: (name: string) => boolean): Promise<Map<string, string>> {
  const folders = new Map<string, string>()
  for (const [name, peer] of Object.entries(peers).filter(([name]) => isWanted(name))) {
    try {
      folders.set(name, await installPackage(name, peer))
    } catch (error) {
      // A ratio to the best other client would be too high without this one.
      const problem = `${peer.packageName} does not work on Node.js ${process.version}: ${(error as Error).message}`
      throw new ToolError(`${problem}. Use --clients to leave it out`)
    }
  }
  return folders
}

/** Installs a package in the cache, checks that it loads, and returns its project directory. */
export async function installPackage(name: string, peer: Peer): Promise<string> {
  const folder = cacheFolder('clients', process.version, `${name}-${peer.version}`)
  await install(peer, folder)
  await run(process.execPath, ['--input-type=module', '--eval', `await import('${peer.packageName}')`], folder)
  return folder
}

async function install({ packageName, version, peers = [], build }: Peer, folder: string): Promise<void> {
  const done = join(folder, 'done')
  if (existsSync(done)) return
  writeFileSync(join(folder, 'package.json'), '{ "private": true }\n')
  // Install scripts are skipped, because they download binaries from hosts other than the registry.
  await run(
    'npm',
    ['install', '--ignore-scripts', '--no-audit', '--no-fund', `${packageName}@${version}`, ...peers],
    folder,
  )
  await build?.(join(folder, 'node_modules', packageName))
  writeFileSync(done, '')
}

/** Compiles the addon against an installed librdkafka, and against the headers of the Node that runs the benchmark. */
async function buildWithLibrdkafka(packageFolder: string): Promise<void> {
  const nodeFolder = dirname(dirname(process.execPath))
  if (!existsSync(join(nodeFolder, 'include/node/node.h'))) throw new Error(`${nodeFolder} has no include/node/node.h`)
  const prefix = await findLibrdkafka()
  const env = {
    ...process.env,
    // This is `--nodedir` as a variable, which also overrides a `nodedir` in npm's configuration.
    npm_config_nodedir: nodeFolder,
    BUILD_LIBRDKAFKA: '0',
    CKJS_LINKING: 'dynamic',
    // A Node that is linked with a shared libuv has uv.h beside its own headers, not among them.
    CXXFLAGS: `-I${join(prefix, 'include/librdkafka')} -I${join(nodeFolder, 'include')}`,
    LDFLAGS: `-L${join(prefix, 'lib')} -Wl,-rpath,${join(prefix, 'lib')}`,
  }
  process.stderr.write(`compiling ${packageFolder}, which takes about a minute\n`)
  await run('npm', ['run', 'configure'], packageFolder, env)
  await run('npm', ['run', 'build'], packageFolder, env)
}

/** Returns the installation prefix of librdkafka: `OTTLA_LIBRDKAFKA`, or else a copy from conda-forge in the cache. */
async function findLibrdkafka(): Promise<string> {
  const given = process.env.OTTLA_LIBRDKAFKA
  if (given !== undefined) return given
  const folder = cacheFolder('clients')
  const prefix = join(folder, LIBRDKAFKA.replace('=', '-'))
  if (existsSync(join(prefix, 'include/librdkafka/rdkafka.h'))) return prefix
  await run('micromamba', ['create', '-y', '-p', prefix, '-c', 'conda-forge', LIBRDKAFKA], folder).catch((cause) => {
    const advice = `install micromamba, or set OTTLA_LIBRDKAFKA to the directory that has include/ and lib/ of ${LIBRDKAFKA}`
    throw new Error(`${(cause as Error).message}; ${advice}`, { cause })
  })
  return prefix
}

async function run(program: string, args: readonly string[], cwd: string, env = process.env): Promise<void> {
  const { code, stderr } = await runProgram(program, args, { cwd, env, timeoutMs: STEP_MS_MAX })
  if (code === 0) return
  const reason = /^(\w*Error|.*\berror:).*$/m.exec(stderr)?.[0] ?? lastLines(stderr, 1)
  throw new Error(`${program} ${args[0]} failed: ${reason}`)
}
