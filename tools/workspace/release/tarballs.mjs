/** Packs workspace packages, and checks what their tarballs contain. */
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join, posix } from 'node:path'
import { compile, install, pnpmCommand, root, runQuietly } from '../workspace.mjs'
import { CommandError, git } from './command.mjs'
import { linkToRepository } from './repository.mjs'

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

/**
 * Builds the packages and packs them into `destination`. With a `commit`, each manifest records it as `gitHead`. With a
 * `repository`, the manifests and READMEs refer to it.
 */
export async function pack(packages, destination, commit, { usesPeers = false, repository } = {}) {
  await install()
  console.error(`Packing ${packages.length === 1 ? packages[0].name : `${packages.length} packages`} ...`)
  // pnpm packs several libraries at once. Without this build, each of them would compile the same dependencies.
  const libraries = packages.filter((member) => member.bin === undefined).map(({ folder }) => folder)
  if (libraries.length > 0 && (await compile(libraries)) !== 0)
    throw new CommandError('the packages could not be compiled; see the errors above')

  const [pnpm, ...pnpmArguments] = pnpmCommand()
  const env = { ...process.env, OTTLA_GIT_HEAD: commit ?? '', OTTLA_PACK_PEERS: usesPeers ? '1' : '' }
  const names = packages.map(({ name }) => name)
  for (const subdirectory of new Set(names.map(subdirectoryOf))) {
    const members = packages.filter(({ name }) => subdirectoryOf(name) === subdirectory)
    const filters = members.map(({ name }) => `--filter=${name}`)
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
    if (repository !== undefined) await addRepository(members, join(destination, subdirectory), repository, commit)
  }
  checkTarballs(packages, destination, commit, repository)
}

/** Rewrites the tarballs in one directory. pnpm's hook can change a manifest, but not a README. */
async function addRepository(members, folder, repository, commit) {
  const staging = mkdtempSync(join(tmpdir(), 'ottla-repack-'))
  try {
    const directories = members.map((member) => {
      const directory = join(staging, member.folder)
      extract(join(folder, basename(tarballPath(member))), directory)
      linkToRepository(directory, member, repository, commit)
      return directory
    })
    const args = ['pack', ...directories, '--dry-run=false', '--pack-destination', folder]
    if ((await runQuietly('npm', args, { cwd: staging })) !== 0)
      throw new CommandError('the packages could not be packed with their repository; see the errors above')
  } finally {
    rmSync(staging, { recursive: true, force: true })
  }
}

export function extract(tarball, directory) {
  mkdirSync(directory, { recursive: true })
  execFileSync('tar', ['-xzf', '-', '--strip-components=1'], { cwd: directory, input: readFileSync(tarball) })
}

/** Throws unless `folder` has a correct tarball of each package. All must be from the `commit` and `repository`, if given. */
export function checkTarballs(packages, folder, commit, repository) {
  const problems = packages.flatMap((member) => {
    const tarball = join(folder, tarballPath(member))
    return findProblems(member, tarball, commit, repository).map((problem) => `${tarball} ${problem}`)
  })
  if (problems.length > 0) throw new CommandError(problems.join('\n'))
}

function findProblems({ name, version }, tarball, commit, repository) {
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
  if (repository !== undefined && manifest.repository?.url !== repository.url)
    problems.push(`does not name the repository ${repository.url}`)
  return problems
}

/** Collects the file paths in a manifest field, such as `exports`, at any depth. */
function pathsIn(value = {}) {
  return typeof value === 'string' ? [posix.normalize(value)] : Object.values(value).flatMap((item) => pathsIn(item))
}
