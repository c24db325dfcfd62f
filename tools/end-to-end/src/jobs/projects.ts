/** Installs, builds and measures the jobs' projects in examples/. */
import { cpSync, existsSync, readFileSync, rmSync } from 'node:fs'
import { basename, join } from 'node:path'
import {
  compile,
  lastLines,
  makeTemporaryFolder,
  ottla,
  runProgram,
  SqlProcess,
  ToolError,
  workspaceFolder,
} from '@ottla/rig'
import type { Job } from './job.ts'

const folderOf = (job: Job) => join(workspaceFolder(), 'examples', job.name)

/** Returns the directory of the built project. If `isPacked`, it is a copy that was installed from tarballs, as a user's is. */
export async function prepareProject(job: Job, isPacked = false): Promise<string> {
  const project = isPacked ? await installCopy(folderOf(job)) : folderOf(job)
  await ottla().prepare({ folder: project, ports: [], settings: {} })
  if (job.name === 'live-view' || job.name === 'archive') await SqlProcess.build()
  if (existsSync(join(project, 'tsconfig.json'))) {
    await compile(job.name === 'service' || job.name === 'integration' ? 'packages/testing' : 'packages/client')
    if (job.name === 'processor') await compile('packages/streams')
    await runIn(project, join(project, 'node_modules/.bin/tsc'))
  }
  return project
}

async function installCopy(example: string): Promise<string> {
  const copy = makeTemporaryFolder('ottla-project-')
  process.once('exit', () => rmSync(copy, { recursive: true, force: true }))
  cpSync(example, copy, { recursive: true, filter: (path) => !['node_modules', 'dist'].includes(basename(path)) })
  await runIn(copy, process.execPath, join(workspaceFolder(), 'tools/workspace/add.mjs'))
  return copy
}

async function runIn(cwd: string, file: string, ...args: string[]): Promise<void> {
  // `npm run` passes this repository's `engine-strict` on in the environment, but a user's project has npm's default.
  const env = { ...process.env, npm_config_engine_strict: 'false' }
  const { code, stdout, stderr } = await runProgram(file, args, { cwd, env, timeoutMs: 900_000 })
  if (code !== 0)
    throw new ToolError(`${[file, ...args].join(' ')} failed in ${cwd}:\n${lastLines(stdout + stderr, 20)}`)
}

/** Counts the lines without blank ones and comments, or the calls of programs in the job's scripts. */
export function measure(job: Job): number {
  const lines = job.size.files
    .flatMap((file) => readFileSync(join(folderOf(job), file), 'utf8').split('\n'))
    .filter((line) => !/^\s*($|#|\/\/|\/\*\*|-- )/.test(line))
  if (job.size.unit === 'lines') return lines.length
  return lines.join('\n').match(/\b(ottla|openssl|cat|cp|mv|mkdir) /g)?.length ?? 0
}
