/** Packs workspace packages, and checks what their tarballs contain. */
import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { basename, dirname, join, posix } from 'node:path'
import { bin, install, pnpmCommand, root, runQuietly } from '../workspace.mjs'
import { CommandError, git } from './command.mjs'

const REQUIRED_FILES = ['package.json', 'README.md', 'LICENSE', 'NOTICE']
/** Editors read this file to check the input of `ottla apply`. */
const SCHEMA_FILE = 'kafka.schema.json'
const BUILT_FILE =
  /^(bin|dist)\/(.*\.(c?js|d\.ts)|(cjs\/|node_modules\/kafkajs\/)?(package\.json|third-party-licenses\.txt))$/
/**
 * Each package is built by its `prepack` script. Under a user's `ignore-scripts`, a tarball would lack its build or have
 * an old one. Packing runs no script of a dependency, and the installations keep the user's setting.
 */
const RUN_OWN_BUILDS = '--config.ignore-scripts=false'
const TEST_FILE = /\.test[.-]|(^|\/)testdata\//

/** Returns the path of a package's tarball, relative to the output directory. */
export function tarballPath({ name, version }) {
  return join(subdirectoryOf(name), `${name.replace('@', '').replace('/', '-')}-${version}.tgz`)
}

/** The servers have a subdirectory, because pnpm gives the tarballs of ottla-broker and @ottla/broker the same name. */
function subdirectoryOf(name) {
  return name.startsWith('@') ? '' : 'servers'
}

/** Returns the commit that is checked out, or undefined if files have changed since then or this is not a git clone. */
export function cleanCommit() {
  return existsSync(join(root, '.git')) && git('status', '--porcelain') === '' ? git('rev-parse', 'HEAD') : undefined
}

/** Builds the packages and packs them into `destination`. With a `commit`, each manifest records it as `gitHead`. */
export async function pack(packages, destination, commit, { usesPeers = false } = {}) {
  await install()
  console.error(`Packing ${packages.length === 1 ? packages[0].name : `${packages.length} packages`} ...`)
  // pnpm packs several libraries at once. Without this build, each of them would compile the same dependencies.
  const libraries = packages.filter((member) => member.bin === undefined).map(({ folder }) => folder)
  if (libraries.length > 0 && (await runQuietly(bin('tsc'), ['-b', ...libraries])) !== 0)
    throw new CommandError('the packages could not be compiled; see the errors above')

  const [pnpm, ...pnpmArguments] = pnpmCommand()
  const env = { ...process.env, OTTLA_GIT_HEAD: commit ?? '', OTTLA_PACK_PEERS: usesPeers ? '1' : '' }
  const names = packages.map(({ name }) => name)
  for (const subdirectory of new Set(names.map(subdirectoryOf))) {
    const filters = names.filter((name) => subdirectoryOf(name) === subdirectory).map((name) => `--filter=${name}`)
    const args = [
      ...pnpmArguments,
      ...filters,
      RUN_OWN_BUILDS,
      'pack',
      '--pack-destination',
      join(destination, subdirectory),
    ]
    if ((await runQuietly(pnpm, args, { env })) !== 0)
      throw new CommandError('the packages could not be packed; see the errors above')
  }
  checkTarballs(packages, destination, commit)
}

/** Throws unless `folder` has a correct tarball of each package. With a `commit`, all must be packed from it. */
export function checkTarballs(packages, folder, commit) {
  const problems = packages.flatMap((member) => {
    const tarball = join(folder, tarballPath(member))
    return findProblems(member, tarball, commit).map((problem) => `${tarball} ${problem}`)
  })
  if (problems.length > 0) throw new CommandError(problems.join('\n'))
}

function findProblems({ name, version }, tarball, commit) {
  if (!existsSync(tarball)) return ['does not exist']
  // GNU tar takes a Windows drive letter for a host name.
  const tar = (flags, ...members) =>
    execFileSync('tar', [flags, basename(tarball), ...members], { cwd: dirname(tarball), encoding: 'utf8' })
  const files = tar('-tzf')
    .split(/\r?\n/)
    .filter((path) => path !== '' && !path.endsWith('/'))
    .map((path) => path.slice('package/'.length))
  const manifest = JSON.parse(tar('-xzOf', 'package/package.json'))
  const needed = new Set([...REQUIRED_FILES, ...pathsIn([manifest.bin, manifest.exports])])
  const isStray = (file) =>
    TEST_FILE.test(file) || !([...REQUIRED_FILES, SCHEMA_FILE].includes(file) || BUILT_FILE.test(file))
  const problems = [
    ...[...needed].filter((file) => !files.includes(file)).map((file) => `lacks ${file}`),
    ...files.filter(isStray).map((file) => `must not contain ${file}`),
  ]
  if (manifest.name !== name || manifest.version !== version)
    problems.push(`contains ${manifest.name} ${manifest.version}`)
  // npm applies every entry of publishConfig as a setting, so an entry could send the package to another registry.
  if (manifest.publishConfig !== undefined) problems.push('must not have a publishConfig in its package.json')
  if (commit !== undefined && manifest.gitHead !== commit) problems.push(`was not packed from commit ${commit}`)
  return problems
}

/** Collects the file paths in a manifest field, such as `exports`, at any depth. */
function pathsIn(value = {}) {
  return typeof value === 'string' ? [posix.normalize(value)] : Object.values(value).flatMap((item) => pathsIn(item))
}
