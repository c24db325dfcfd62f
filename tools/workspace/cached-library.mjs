/**
 * Builds dist/cached of @ottla/testing, which Node uses instead of dist/esm. Test runners start a process for each file,
 * and loading the broker's modules would take most of its time. Here they are one script, whose compiled code is cached.
 *
 * The script has its own copy of the workspace's packages. It uses the installed ones only for:
 *
 * - the files that a package lists in `src/error-classes.ts`, so that `instanceof` works with the application's classes;
 * - the packages that the library itself imports lazily by name, and the scripts of prebundle.mjs;
 * - third-party packages, which are resolved from the installed package that depends on them.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { isBuiltin } from 'node:module'
import { join, relative, sep } from 'node:path'
import { build, transform } from 'esbuild'
import { findPrebundle } from './prebundle.mjs'
import { root } from './workspace.mjs'

const NODE = { bundle: true, platform: 'node', target: 'node26', legalComments: 'none', write: false }
/** How many processes add the functions that they have compiled to the cache. The first may use only a few features. */
const LEARNING_RUNS = 2

const members = new Map(
  readdirSync(join(root, 'packages'))
    .map((name) => join(root, 'packages', name))
    .filter((folder) => existsSync(join(folder, 'package.json')))
    .map((folder) => ({ folder, ...JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) }))
    .map((member) => [member.name, member]),
)

/** Returns the files of dist/cached, as esbuild's output files. `names` are the exports of the main entry point. */
export async function buildCachedLibrary(folder, names) {
  const library = memberAt(join(folder, 'src'))
  const outdir = join(folder, 'dist', 'cached')
  const shared = await findSharedFiles()
  const script = await build({
    ...NODE,
    absWorkingDir: folder,
    stdin: {
      contents: "export * from './index.ts'; export * from './close-listeners.ts'",
      resolveDir: join(folder, 'src'),
    },
    outfile: join(outdir, 'script.js'),
    format: 'cjs',
    banner: { js: '(function (module, require, hostOfBundle) {' },
    footer: { js: '})' },
    supported: { 'dynamic-import': false },
    minifySyntax: true,
    minifyWhitespace: true,
    lineLimit: 200,
    plugins: [bundledCopies(library, shared)],
  })
  const sharedEntries = [...new Set(shared.values())]
  const index = await build({
    ...NODE,
    absWorkingDir: folder,
    stdin: { contents: writeLoader(sharedEntries, names), resolveDir: join(root, 'packages/app-kit/src') },
    outfile: join(outdir, 'index.js'),
    format: 'esm',
    conditions: ['source'],
    external: sharedEntries,
  })
  const others = await build({
    ...NODE,
    absWorkingDir: folder,
    entryPoints: Object.entries(library.exports).flatMap(([name, { source }]) => (name === '.' ? [] : [source])),
    outdir,
    format: 'esm',
    packages: 'external',
    plugins: [mainEntryOnly],
  })
  return [script, index, others].flatMap(({ outputFiles }) => outputFiles)
}

/** Returns the source of the ES module that runs the script and exports its values. */
function writeLoader(sharedEntries, names) {
  return `
    import { createRequire } from 'node:module'
    import { compileScript } from './cached-script.ts'
    ${sharedEntries.map((entry, index) => `import * as shared${index} from '${entry}'`).join('\n')}
    const shared = { ${sharedEntries.map((entry, index) => `'${entry}': shared${index}`).join(', ')} }
    const require = createRequire(import.meta.url)
    const host = {
      import: (name) => import(name),
      locate: (...chain) => chain.reduce((from, name) => createRequire(from).resolve(name), import.meta.url),
    }
    const script = compileScript(new URL('script.js', import.meta.url), ${LEARNING_RUNS})
    const bundle = { exports: {} }
    script.evaluate()(bundle, (name) => shared[name] ?? require(name), host)
    bundle.exports.closeListeners.push(script.saveCode)
    export const { ${names.join(', ')} } = bundle.exports
  `
}

/** Makes the other entry points use the main one, because a second copy of its classes would break `instanceof`. */
const mainEntryOnly = {
  name: 'main entry only',
  setup: ({ onResolve }) =>
    onResolve({ filter: /^\./ }, ({ kind, path }) => {
      if (kind === 'entry-point') return undefined
      if (path === './index.ts') return { path: './index.js', external: true }
      return { errors: [{ text: `import from ./index.ts instead of ${path}` }] }
    }),
}

/** Maps each file that is listed in a package's `error-classes` entry point to the name of that entry point. */
async function findSharedFiles() {
  const shared = new Map()
  for (const { name, folder, exports } of members.values()) {
    const source = exports?.['./error-classes']?.source
    if (source === undefined) continue
    const entry = join(folder, source)
    for (const { path } of (await describeModule(entry)).imports)
      shared.set(join(entry, '..', path), `${name}/error-classes`)
  }
  return shared
}

function bundledCopies(library, shared) {
  const chains = findDependencyChains(library)
  const locate = (member) => {
    const chain = chains.get(member.name)
    if (chain === undefined) throw new Error(`${library.name} does not install ${member.name}`)
    return `hostOfBundle.locate(${chain.map((name) => `'${name}'`).join(', ')})`
  }
  const setup = ({ onResolve, onLoad }) => {
    onResolve({ filter: /^[^./]/ }, ({ path, importer, kind }) => {
      if (isBuiltin(path) || shared.has(importer)) return { path, external: true }
      // @ottla/security bundles jose instead of installing it.
      if (path.startsWith('jose/')) return undefined
      const [, name, entry] = /^(@ottla\/[^/]+)(.*)$/.exec(path) ?? []
      if (name === undefined)
        return { path, namespace: 'installed', pluginData: memberAt(importer), sideEffects: false }
      if (kind === 'dynamic-import' && memberAt(importer) === library) return { path, namespace: 'imported' }
      const { folder, exports, sideEffects } = members.get(name)
      return { path: join(folder, exports[`.${entry}`].source), sideEffects }
    })
    onResolve({ filter: /^\./ }, (imported) => {
      const owner = memberAt(imported.resolveDir)
      const script = owner && findPrebundle(owner, imported)
      return script && { path: `../cjs/${script}`, namespace: 'installed', pluginData: owner, sideEffects: false }
    })
    // A third-party package is loaded when one of its exports is first read. esbuild copies a module's own properties at
    // once but keeps its prototype, so the proxy is the prototype.
    onLoad({ filter: /./, namespace: 'installed' }, ({ path, pluginData: owner }) => ({
      contents: `
        let loaded
        const load = () => (loaded ??= require('node:module').createRequire(${locate(owner)})('${path}'))
        const get = (_, name) => (name === '__esModule' || name === 'then' ? undefined : load()[name])
        module.exports = Object.create(new Proxy({}, { get }))
      `,
    }))
    // `import()` of a module that exports `then` resolves to the value that `then` provides.
    onLoad({ filter: /./, namespace: 'imported' }, ({ path }) => ({
      contents: `export const then = (resolve, reject) => hostOfBundle.import('${path}').then(resolve, reject)`,
    }))
    onLoad({ filter: /\.ts$/ }, async ({ path }) => {
      if (shared.has(path))
        return { contents: `export { ${(await describeModule(path)).exports} } from '${shared.get(path)}'` }
      const source = readFileSync(path, 'utf8')
      if (!source.includes('import.meta.url')) return undefined
      // The URL differs between packages, so `define` is applied to each file.
      const { code } = await transform(source, {
        loader: 'ts',
        define: { 'import.meta.url': 'installedModule.url' },
        banner: `const installedModule = { get url() { return ${locate(memberAt(path))} } }`,
      })
      return { contents: code }
    })
  }
  return { name: 'bundled copies', setup }
}

async function describeModule(path) {
  const { metafile } = await build({ entryPoints: [path], format: 'esm', metafile: true, write: false })
  return Object.values(metafile.outputs)[0]
}

/** Maps each package that a library installs to the dependencies that lead to it, because pnpm does not hoist them. */
function findDependencyChains(library) {
  const chains = new Map([[library.name, []]])
  for (const [name, chain] of chains) {
    for (const next of Object.keys(members.get(name).dependencies ?? {})) {
      if (members.has(next) && !chains.has(next)) chains.set(next, [...chain, next])
    }
  }
  return chains
}

function memberAt(path) {
  const folder = join(root, 'packages', relative(join(root, 'packages'), path).split(sep)[0])
  return [...members.values()].find((member) => member.folder === folder)
}
