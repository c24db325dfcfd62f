import { mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import { messageOf } from '@ottla/platform'
import type { Command } from 'commander'
import { endWithParent, isInSandbox, runInSandbox, sandboxObstacle } from '../../cluster/sandbox.ts'
import { Hosts } from '../hosts.ts'
import { buildApps } from '../image.ts'
import { isInstalled } from '../run-tool.ts'
import { checkProject } from './checks.ts'
import { Project } from './project.ts'
import { NotJudged, readServices } from './services.ts'

type Say = (line: string) => void

interface Flags {
  readonly zookeeper?: string
  readonly logs?: string
  readonly build: boolean
}

/** A file's sandbox exits with the index of its verdict. */
const VERDICTS = ['works', 'fails', 'not judged'] as const

export function addComposeFilesCommand(program: Command, say: Say, setExitCode: (code: number) => void): void {
  program
    .command('compose-files')
    .description("run compose files that were written for other Kafka images with Ottla's, each in a sandbox")
    .argument('<paths...>', 'compose files, or directories of them')
    .option(
      '--zookeeper <classpath>',
      "ZooKeeper's jars, such as 'kafka_2.13-3.9.1/libs/*'; without them, it is absent",
    )
    .option('--logs <directory>', "keep the containers' output there")
    .option('--no-build', 'use the bundles of the apps as they are')
    .action(async (paths: string[], flags: Flags) => {
      // The end of the sandbox's first process also ends all containers.
      if (isInSandbox()) process.exit(await runFile(paths[0]!, flags, say))
      const missing = ['docker-compose', 'kcat', ...(flags.zookeeper ? ['java'] : [])].find(
        (tool) => !isInstalled(tool),
      )
      const obstacle = missing === undefined ? await sandboxObstacle() : `${missing} is not installed`
      if (obstacle !== undefined) throw new Error(`cannot run: ${obstacle}`)
      const files = paths.flatMap((path) => listFiles(resolve(path)))
      if (files.length === 0) throw new Error(`no compose files in ${paths.join(', ')}`)
      if (flags.build) await buildApps()
      const passed = (['zookeeper', 'logs'] as const).flatMap((name) => (flags[name] ? [`--${name}`, flags[name]] : []))
      const verdicts: string[] = []
      for (const file of files)
        verdicts.push(VERDICTS[await runInSandbox(['compose-files', file, ...passed])] ?? 'fails')
      say(VERDICTS.map((verdict) => `${verdict}: ${verdicts.filter((one) => one === verdict).length}`).join(', '))
      setExitCode(verdicts.every((verdict) => verdict === 'works') ? 0 : 1)
    })
}

/** Lists a directory's YAML files, and the `compose.yaml` of each subdirectory, which has the files that it mounts. */
function listFiles(path: string): string[] {
  if (!statSync(path).isDirectory()) return [path]
  return readdirSync(path)
    .sort()
    .map((name) => (statSync(join(path, name)).isDirectory() ? join(path, name, 'compose.yaml') : join(path, name)))
    .filter((file) => /\.ya?ml$/.test(file))
}

async function runFile(file: string, { zookeeper, logs }: Flags, say: Say): Promise<number> {
  endWithParent()
  const name = basename(file.replace(/\/compose\.yaml$/, ''))
  const notes: string[] = []
  let verdict: (typeof VERDICTS)[number] = 'works'
  let project: Project | undefined
  try {
    project = new Project(file, await readServices(file), await Hosts.create(), (note) => notes.push(note))
    await project.up(zookeeper)
    await checkProject(project)
  } catch (error) {
    verdict = error instanceof NotJudged ? 'not judged' : 'fails'
    notes.push(messageOf(error))
  }
  say([`${verdict}: ${name}`, ...notes.flatMap((note) => note.split('\n'))].join('\n   '))
  if (logs !== undefined) {
    mkdirSync(join(logs, name), { recursive: true })
    for (const [service, { log }] of project?.containers ?? [])
      writeFileSync(join(logs, name, `${service.name}.log`), log)
  }
  return VERDICTS.indexOf(verdict)
}
