/**
 * Installs packages from this clone into the project in the current directory, with the project's package manager.
 *
 * The project lists every Ottla package that it needs, also indirect ones, because npm would otherwise look for them in
 * its registry. All of them are packed again on each run, so that they always come from the same sources.
 */
import { createHash } from 'node:crypto'
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join, posix, relative } from 'node:path'
import { CommandError, parseArguments, runCommand } from './release/command.mjs'
import { publishedPackages, withDependencies } from './release/packages.mjs'
import { pack, tarballPath } from './release/tarballs.mjs'
import { memberFiles, root, run } from './workspace.mjs'

const USAGE = `usage: node CLONE/tools/workspace/add.mjs [--save-dev] [PACKAGE...]

Run this in your project. It installs packages such as @ottla/client from the clone, and keeps their tarballs in vendor/ottla.
The name kafkajs installs @ottla/kafkajs in place of KafkaJS. Without names, it updates the packages that it installed before.`

const VENDOR = 'vendor/ottla'
const SECTIONS = ['dependencies', 'devDependencies']
const LOCK_FILES = {
  pnpm: ['pnpm-lock.yaml', 'pnpm-workspace.yaml'],
  yarn: ['yarn.lock'],
  bun: ['bun.lock', 'bun.lockb'],
  npm: ['package-lock.json'],
}

const project = process.cwd()
const manifestFile = join(project, 'package.json')

await runCommand(async (args) => {
  const options = { 'save-dev': { type: 'boolean', short: 'D' } }
  const { values, positionals } = parseArguments(USAGE, { args, options, allowPositionals: true })
  checkProject()
  const original = existsSync(manifestFile) ? readFileSync(manifestFile, 'utf8') : undefined
  const manifest = parseManifest(original)
  const sections = chooseSections(manifest, positionals, values['save-dev'] ? 'devDependencies' : 'dependencies')
  if (sections.size === 0) throw new CommandError(USAGE)

  const manager = findPackageManager(project)
  const before = vendoredFiles(manifest)
  const files = await vendor(withDependencies([...sections.keys()].map(packageFor)), manager)
  for (const [name, section] of sections) {
    for (const other of SECTIONS) delete manifest[other]?.[name]
    manifest[section] = { ...manifest[section], [name]: `file:${files.get(packageFor(name))}` }
  }
  const indent = /^[ \t]+/m.exec(original ?? '')?.[0] ?? 2
  writeFileSync(manifestFile, `${JSON.stringify(manifest, null, indent)}\n`)

  const after = vendoredFiles(manifest)
  if (!(await install(manager))) {
    if (original === undefined) rmSync(manifestFile)
    else writeFileSync(manifestFile, original)
    removeExcept([...files.values()], before)
    throw new CommandError(`${manager} install failed; see its output above. package.json is unchanged.`)
  }
  removeExcept(before, after)
  console.log(`Installed ${[...sections.keys()].sort().join(', ')} from ${VENDOR}.`)
})

function checkProject() {
  if (['package.json', ...memberFiles('package.json')].some((file) => join(root, file) === manifestFile))
    throw new CommandError(`${project} belongs to Ottla's workspace. Run this command in your own project.`)
}

/** Finds the nearest `packageManager` field or lock file. In a monorepo, they are in a parent directory. */
function findPackageManager(folder) {
  const has = (name) => existsSync(join(folder, name))
  const manifest = has('package.json') ? readFileSync(join(folder, 'package.json'), 'utf8') : ''
  const declared = /"packageManager"\s*:\s*"(npm|pnpm|yarn|bun)@/.exec(manifest)?.[1]
  const found = declared ?? Object.keys(LOCK_FILES).find((name) => LOCK_FILES[name].some(has))
  // A parent that is no workspace says nothing about this project, and neither does the clone about its examples.
  const isWorkspace = has('pnpm-workspace.yaml') || manifest.includes('"workspaces"')
  if (found !== undefined && (folder === project || (isWorkspace && relative(root, folder) !== ''))) return found
  return dirname(folder) === folder ? 'npm' : findPackageManager(dirname(folder))
}

/** Returns whether the installation succeeded. In CI, pnpm and Yarn need permission to change their lock files. */
async function install(manager) {
  const args = manager === 'pnpm' ? ['install', '--no-frozen-lockfile'] : ['install']
  const env = { ...process.env, YARN_ENABLE_IMMUTABLE_INSTALLS: 'false' }
  try {
    return (await run(manager, args, { cwd: project, env })) === 0
  } catch (error) {
    console.error(`This project uses ${manager}, which could not be started: ${error.message}`)
    return false
  }
}

function parseManifest(text = '{ "private": true }') {
  try {
    return JSON.parse(text)
  } catch (error) {
    throw new CommandError(`${manifestFile} is not valid JSON: ${error.message}`)
  }
}

/** Returns the workspace package that a project installs under this name. */
function packageFor(name) {
  return name === 'kafkajs' ? '@ottla/kafkajs' : name
}

function isVendored(range) {
  return range.startsWith(`file:${VENDOR}/`)
}

/** Maps each Ottla package that the project needs to its section of package.json. `dependencies` wins if both apply. */
function chooseSections(manifest, requested, requestedSection) {
  const published = new Set(publishedPackages().map(({ name }) => name))
  const sections = new Map()
  for (const section of SECTIONS) {
    const listed = Object.entries(manifest[section] ?? {})
      .filter(([name, range]) => published.has(name) || (name === 'kafkajs' && isVendored(range)))
      .map(([name]) => name)
    // A request with --save-dev must not move the application's own `kafkajs` out of `dependencies`.
    const added = requested.filter(
      (name) => section === requestedSection || manifest.dependencies?.[name] !== undefined,
    )
    for (const name of [...listed, ...added]) {
      const dependencies = withDependencies([packageFor(name)]).slice(0, -1)
      for (const needed of [...dependencies.map((member) => member.name), name]) {
        if (!sections.has(needed)) sections.set(needed, section)
      }
    }
  }
  return sections
}

function vendoredFiles(manifest) {
  return SECTIONS.flatMap((section) => Object.values(manifest[section] ?? {}))
    .filter(isVendored)
    .map((range) => posix.join(VENDOR, posix.basename(range)))
}

/**
 * Packs the packages into the project, and returns their paths by name. A file name includes a hash of the contents,
 * because npm keeps what it has installed if the path and the version are unchanged.
 */
async function vendor(packages, manager) {
  const packed = mkdtempSync(join(tmpdir(), 'ottla-add-'))
  try {
    await pack(packages, packed, undefined, { usesPeers: manager !== 'npm' })
    mkdirSync(join(project, VENDOR), { recursive: true })
    const files = new Map()
    for (const member of packages) {
      const tarball = join(packed, tarballPath(member))
      const hash = createHash('sha256').update(readFileSync(tarball)).digest('hex').slice(0, 8)
      const file = posix.join(VENDOR, basename(tarball).replace(/\.tgz$/, `-${hash}.tgz`))
      copyFileSync(tarball, join(project, file))
      files.set(member.name, file)
    }
    return files
  } finally {
    rmSync(packed, { recursive: true, force: true })
  }
}

function removeExcept(files, kept) {
  for (const file of files) if (!kept.includes(file)) rmSync(join(project, file), { force: true })
}
