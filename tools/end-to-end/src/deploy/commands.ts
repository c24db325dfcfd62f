import { type Command, Option } from 'commander'
import { endWithParent, isInSandbox, runInSandbox, sandboxObstacle } from '../cluster/sandbox.ts'
import { chartRuns } from './chart-runs.ts'
import { addComposeFilesCommand } from './compose-files/command.ts'
import { composeRuns } from './compose-runs.ts'
import { Hosts } from './hosts.ts'
import { buildApps, buildImages, createWorkspaceImages, type Images, withBuiltImages } from './image.ts'
import { imageRuns } from './image-runs.ts'
import { isInstalled } from './run-tool.ts'
import { testcontainersRuns } from './testcontainers-runs.ts'

type Say = (line: string) => void

interface DeployFlags {
  readonly only?: string[]
  readonly images?: true
}

const RUNS = { ...imageRuns, ...composeRuns, ...testcontainersRuns, ...chartRuns }
/** The environment variable that passes the mounted images into the sandbox. */
const IMAGES_VARIABLE = 'OTTLA_END_TO_END_IMAGES'

export function addDeployCommands(program: Command, say: Say, setExitCode: (code: number) => void): void {
  addComposeFilesCommand(program, say, setExitCode)

  program
    .command('build-images')
    .description('build every target of deploy/Dockerfile with buildah')
    .option('--base <image>', 'a Debian image with Node.js to use instead of the default')
    .action(({ base }: { base?: string }) => buildImages(base, say))

  program
    .command('deploy')
    .description('run the compose files and the Helm chart in namespaces, with rolling updates under load')
    .addOption(new Option('--only <run...>', 'only these runs').choices(Object.keys(RUNS)))
    .option('--images', "use the images from build-images instead of the workspace's builds; needs root")
    .action(async (flags: DeployFlags) => {
      const names = flags.only ?? Object.keys(RUNS).filter((name) => flags.images || !(name in imageRuns))
      if (isInSandbox()) return runAll(names, say)
      const obstacle = await findObstacle(names, flags)
      if (obstacle !== undefined) say(`cannot run: ${obstacle}`)
      setExitCode(obstacle === undefined ? await enterSandbox(flags) : 1)
    })
}

async function findObstacle(names: readonly string[], { images }: DeployFlags): Promise<string | undefined> {
  const includes = (runs: object) => names.some((name) => name in runs)
  if (includes(imageRuns) && !images) return `${Object.keys(imageRuns).join(' and ')} need --images`
  if (images && process.getuid?.() !== 0) return '--images needs root, to run the containers as their own users'
  const tools = [
    ...(includes(chartRuns) ? ['helm', 'openssl'] : []),
    ...(includes(composeRuns) ? ['docker-compose'] : []),
    ...(includes(testcontainersRuns) ? ['kcat'] : []),
    ...(images ? ['buildah'] : []),
  ]
  const missing = tools.filter((tool) => !isInstalled(tool))
  return missing.length > 0 ? `not installed: ${missing.join(', ')}` : sandboxObstacle()
}

async function enterSandbox({ images }: DeployFlags): Promise<number> {
  const args = process.argv.slice(2)
  if (!images) {
    await buildApps()
    return runInSandbox(args)
  }
  return withBuiltImages((built) => {
    process.env[IMAGES_VARIABLE] = JSON.stringify(built)
    return runInSandbox(args, { asRealRoot: true })
  })
}

async function runAll(names: readonly string[], say: Say): Promise<void> {
  endWithParent()
  const built = process.env[IMAGES_VARIABLE]
  const images: Images = built === undefined ? createWorkspaceImages() : JSON.parse(built)
  const hosts = await Hosts.create()
  for (const name of names) {
    say(name)
    await RUNS[name]!({ images, hosts, say: (line) => say(`   ${line}`) })
  }
}
