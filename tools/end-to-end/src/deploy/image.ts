import { existsSync, mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { workspaceFolder } from '@ottla/rig'
import { runTool } from './run-tool.ts'

export const TARGETS = ['broker', 'connect', 'schema-registry', 'rest-proxy', 'sql', 'console', 'platform']

/** The folder under apps/ for each command. */
const APPS = {
  ottla: 'cli',
  'ottla-broker': 'broker',
  'ottla-connect': 'connect-worker',
  'ottla-schema-registry': 'schema-registry',
  'ottla-rest-proxy': 'rest-proxy',
  'ottla-sql': 'sql-server',
  'ottla-console': 'console',
}

export interface Mount {
  readonly source: string
  readonly target: string
  readonly readOnly?: boolean
}

/** A container image: a root file system and the run configuration from its Dockerfile. */
export interface Image {
  readonly root: string
  /** Whether the root belongs to one container, which may change it. */
  readonly isWritable?: boolean
  readonly mounts: readonly Mount[]
  /** The user as `uid:gid`. Undefined in a user namespace, which has only one user. */
  readonly user: string | undefined
  readonly workingDirectory: string
  readonly env: Readonly<Record<string, string>>
  readonly entrypoint: readonly string[]
  readonly command: readonly string[]
  readonly healthCheck: readonly string[]
}

/** Images by Dockerfile target. */
export type Images = Readonly<Record<string, Image>>

/** Finds an image by a reference such as `ottla/broker:0.1.0`. */
export function findImage(images: Images, reference: string): Image {
  const image = images[/([^/:]+)(:[^/]*)?$/.exec(reference)![1]!]
  if (image === undefined) throw new Error(`${reference} is not a target of the Dockerfile`)
  return image
}

export async function buildImages(base: string | undefined, say: (line: string) => void): Promise<void> {
  for (const target of TARGETS) {
    say(`building ottla/${target}`)
    await runTool('buildah', [
      ...'build --isolation chroot --format docker --layers --file deploy/Dockerfile'.split(' '),
      ...(base === undefined ? [] : ['--build-arg', `NODE_IMAGE=${base}`]),
      ...['--target', target, '--tag', `ottla/${target}`, '.'],
    ])
  }
}

/** Mounts the images from `buildImages` while `use` runs. Needs root. */
export async function withBuiltImages<T>(use: (images: Images) => Promise<T>): Promise<T> {
  const images: Record<string, Image> = {}
  const containers: string[] = []
  try {
    for (const target of TARGETS) {
      const container = (await runTool('buildah', ['from', '--pull-never', `localhost/ottla/${target}`])).trim()
      containers.push(container)
      const { config } = JSON.parse(await runTool('buildah', ['inspect', container])).Docker
      images[target] = {
        root: (await runTool('buildah', ['mount', container])).trim(),
        mounts: [],
        user: config.User,
        workingDirectory: config.WorkingDir,
        env: Object.fromEntries(config.Env.map((entry: string) => entry.split(/=(.*)/s, 2))),
        entrypoint: config.Entrypoint,
        command: config.Cmd,
        healthCheck: config.Healthcheck.Test.slice(1),
      }
    }
    return await use(images)
  } finally {
    if (containers.length > 0) await runTool('buildah', ['rm', ...containers])
  }
}

export async function buildApps(): Promise<void> {
  for (const app of Object.values(APPS)) await runTool(process.execPath, [`apps/${app}/build.mjs`])
}

/** Creates stand-ins for the five app images from this workspace's builds and the host's system files. */
export function createWorkspaceImages(): Images {
  const root = mkdtempSync(join(tmpdir(), 'root-'))
  for (const directory of ['opt/bin', 'etc', 'var/lib/kafka/data'])
    mkdirSync(join(root, directory), { recursive: true })
  writeFileSync(join(root, 'etc/nsswitch.conf'), 'hosts: files\n')
  for (const [command, app] of Object.entries(APPS)) {
    symlinkSync(`/opt/source/apps/${app}/bin/${command}.js`, join(root, 'opt/bin', command))
  }
  const mounts = [
    ...['/usr', '/bin', '/lib', '/lib64'].filter((path) => existsSync(path)).map((path) => [path, path]),
    [dirname(process.execPath), '/opt/node'],
    [workspaceFolder(), '/opt/source'],
  ].map(([source, target]) => ({ source: source!, target: target!, readOnly: true }))
  const env = { PATH: '/opt/bin:/opt/node:/usr/bin:/bin', OTTLA_CONTAINER: '1', OTTLA_METRICS_LISTEN: ':9404' }
  const shared = { root, mounts, user: undefined, workingDirectory: '/tmp', entrypoint: [] }
  return Object.fromEntries(
    TARGETS.filter((target) => target !== 'platform').map((target) => [
      target,
      {
        ...shared,
        env: { ...env, OTTLA_IMAGE_COMMAND: `ottla-${target}` },
        command: [`ottla-${target}`],
        healthCheck: [`ottla-${target}`, 'health', '--ready'],
      },
    ]),
  )
}
