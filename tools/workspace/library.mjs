/**
 * Builds a library for publishing. Each library's `prepack` script runs this file. The output includes type
 * declarations:
 *
 * - dist/esm has ES modules: one file per entry point, plus shared and lazily loaded chunks.
 * - dist/cjs has the same files as CommonJS, for jest, bundlers and old TypeScript versions.
 * - dist/node_modules, if the package has a `facade`, is described in kafkajs-facade.mjs.
 * - dist/cached, if the package's `files` list it, is described in cached-library.mjs.
 *
 * Node uses the ES modules for both `import` and `require` (the `module-sync` condition), so each class is loaded only
 * once. .pnpmfile.cjs writes the matching `exports`.
 */

import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire, isBuiltin } from 'node:module'
import { dirname, join, posix, relative, sep } from 'node:path'
import { build, transform } from 'esbuild'
import { buildCachedLibrary } from './cached-library.mjs'
import { buildFacade } from './kafkajs-facade.mjs'
import { buildPrebundle, findPrebundle } from './prebundle.mjs'
import { compile, root } from './workspace.mjs'

const folder = process.cwd()
const dist = join(folder, 'dist')
const MODULE_URL = "const moduleUrl = require('node:url').pathToFileURL(__filename).href;"
/** Stands for the path from a chunk to dist/cjs, which is not known until esbuild has placed the chunk. */
const CJS_FOLDER = 'ottla-cjs-folder'
/** A member with the tag `@internal`, as tsc prints it. Without its declaration, an editor does not offer it. */
const INTERNAL_MEMBER = /^( +)\/\*\*(?:(?!\*\/)[\s\S])*?@internal\b[\s\S]*?\*\/\n(?:.*\n)*?\1(?! ).*;\n/gm
const library = { ...readManifest(folder), folder }
const { exports, files, devDependencies = {}, prebundled, facade } = library
const entries = Object.values(exports).filter((entry) => entry.source !== undefined)

/**
 * The client and the packages below it have java-compat as a development dependency, and get a copy of the functions that they
 * use. As a dependency it would add all formats and re2js to every installation of the client.
 */
const JAVA_COMPAT = '@ottla/java-compat'
const javaCompatFolder = join(root, 'packages', 'java-compat')

/**
 * Modules that get a chunk of their own, as if they were entry points. A user's bundler keeps or drops a chunk as a whole, and
 * keeps any code in index.js. Without these, every bundled Connect plug-in would contain all converters and their libraries.
 */
const OWN_CHUNKS = {
  '@ottla/connect': ['define/define', 'define/tracking-sink', 'record', 'converters/detecting-converter'],
}

const typesCode = await compile([folder])
if (typesCode !== 0) process.exit(typesCode)
const written = new Set()

/**
 * Reduces the number of modules. Node takes about a millisecond to load each, and test runners reload them for every
 * test file.
 */
const fewerModules = {
  name: 'fewer-modules',
  setup({ onResolve }) {
    // The API table imports each message lazily, which would create one chunk per message. The broker and client load
    // them all anyway.
    onResolve({ filter: /^\.\/messages\/\d+-/ }, ({ kind, resolveDir }) =>
      kind === 'dynamic-import' ? { path: join(resolveDir, 'messages/index.ts') } : undefined,
    )
    onResolve({ filter: /^@ottla\/java-compat/ }, ({ path }) => {
      const entry = inlinedEntry(path)
      return entry && { path: join(javaCompatFolder, entry.source), sideEffects: false }
    })
    onResolve({ filter: /^\./ }, (imported) => {
      const script = findPrebundle(library, imported)
      return script && { path: `${CJS_FOLDER}/${script}`, external: true }
    })
    // jose has no CommonJS build for jest, and most of it would be unused in an installation of the client.
    onResolve({ filter: /^jose\// }, ({ path, importer }) =>
      'jose' in devDependencies ? { path: createRequire(importer).resolve(path), sideEffects: false } : undefined,
    )
  },
}

const { outputFiles, metafile } = await build({
  absWorkingDir: folder,
  entryPoints: Object.fromEntries([
    ...entries.map(({ source, default: output }) => [inDist(output, '.js'), source]),
    ...(OWN_CHUNKS[library.name] ?? []).map((name) => [name, `./src/${name}.ts`]),
  ]),
  outdir: join(dist, 'esm'),
  bundle: true,
  splitting: true,
  chunkNames: 'shared/[name]-[hash]',
  platform: 'node',
  target: 'node26',
  format: 'esm',
  packages: 'external',
  plugins: [fewerModules],
  metafile: true,
  legalComments: 'none',
  logLevel: 'warning',
  write: false,
})
if (prebundled !== undefined) for (const { path, text } of await buildPrebundle(library)) write(path, text)
// The facade comes first, because it replaces the CommonJS entry.
if (facade !== undefined) for (const { path, text } of await buildFacade(library)) write(path, forOldJest(text))
for (const { path, text: built } of outputFiles) {
  const text = built.replaceAll(CJS_FOLDER, relative(dirname(path), join(dist, 'cjs')).replaceAll(sep, '/'))
  write(path, text)
  const commonJsPath = path.replace(join(dist, 'esm'), join(dist, 'cjs'))
  if (!written.has(commonJsPath)) write(commonJsPath, forOldJest(await toCommonJs(text)))
}
if (files?.includes('dist/cached')) {
  const names = metafile.outputs['dist/esm/index.js'].exports
  for (const { path, text } of await buildCachedLibrary(folder, names)) write(path, text)
}
for (const { types } of entries) copyTypes(inDist(types, '.d.ts'))
// Override the package's `"type": "module"` for this folder.
write(join(dist, 'cjs', 'package.json'), '{ "type": "commonjs" }\n')
for (const format of ['esm', 'cjs']) {
  for (const entry of readdirSync(join(dist, format), { recursive: true, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name)
    if (entry.isFile() && !written.has(path)) rmSync(path, { force: true })
  }
}

function readManifest(packageFolder) {
  return JSON.parse(readFileSync(join(packageFolder, 'package.json'), 'utf8'))
}

/** The entry of java-compat that an import refers to, if this package gets a copy of it. */
function inlinedEntry(specifier) {
  if (!(JAVA_COMPAT in devDependencies)) return undefined
  return readManifest(javaCompatFolder).exports[`.${specifier.slice(JAVA_COMPAT.length)}`]
}

/** Converts `./dist/record/index.js` to `record/index`. */
function inDist(path, extension) {
  return path.slice('./dist/'.length, -extension.length)
}

/**
 * Converts a module to CommonJS. Fails on top-level `await`, which would also prevent `require` from loading the ES
 * modules.
 */
async function toCommonJs(text) {
  const { code } = await transform(text, {
    // The .mjs extension selects Node's interop, in which the default import of a CommonJS module is `module.exports`.
    sourcefile: 'module.mjs',
    format: 'cjs',
    platform: 'node',
    target: 'node26',
    // jest does not support `import()` without a flag.
    supported: { 'dynamic-import': false },
    define: { 'import.meta.url': 'moduleUrl' },
    banner: text.includes('import.meta.url') ? MODULE_URL : '',
  })
  return code
}

/**
 * Rewrites the `require` calls that jest 27 and older cannot resolve. They ignore `exports`, so a subpath becomes the path
 * of its file, which .pnpmfile.cjs exports too. jest 26 does not know the prefix `node:` either.
 */
function forOldJest(code) {
  return code
    .replace(/(?<=\brequire\(["'])node:([^"']+)/g, (whole, name) => (isBuiltin(name) ? name : whole))
    .replace(/(?<=\brequire\(")(@ottla\/[^/"]+)(\/[^"]+)/g, (_whole, name, subpath) => {
      const entry = readManifest(join(folder, 'node_modules', name)).exports[`.${subpath}`]
      return `${name}/dist/cjs/${inDist(entry.default, '.js')}.js`
    })
}

/** Copies the declarations of a module and its imports into both output formats. */
function copyTypes(name) {
  const target = join(dist, 'esm', `${name}.d.ts`)
  if (written.has(target)) return
  const [, inlined] = /^java-compat\/(.*)/.exec(name) ?? []
  const source = inlined === undefined ? join(dist, name) : join(javaCompatFolder, 'dist', inlined)
  const text = readFileSync(`${source}.d.ts`, 'utf8')
  const imported = []
  const published = text
    .replace(INTERNAL_MEMBER, '')
    .replace(/^.* from '(@[^/]+\/[^/']+).*/gm, (line, name) =>
      prebundled?.dependencies.includes(name)
        ? `// @ts-ignore These types are any unless ${name} is installed.\n${line}`
        : line,
    )
    // Old versions of @types/node lack these names.
    .replace(/(?<= from ')node:(?=net'|tls')/g, '')
    .replace(/^\/\/# sourceMappingURL=.*\n?/m, '')
    .replace(/(?<=(?:\bfrom |\bimport\()['"])@ottla\/java-compat[^'"]*/g, (specifier) => {
      const entry = inlinedEntry(specifier)
      return entry
        ? `./${posix.relative(posix.dirname(name), `java-compat/${inDist(entry.types, '.d.ts')}`)}.ts`
        : specifier
    })
    .replace(/(\bfrom |\bimport\()(['"])(\.[^'"]+)\.ts\2/g, (_whole, before, quote, path) => {
      imported.push(posix.join(posix.dirname(name), path))
      return `${before}${quote}${path}.js${quote}`
    })
  write(target, published)
  write(join(dist, 'cjs', `${name}.d.ts`), published)
  for (const one of imported) copyTypes(one)
}

/** Replaces a file atomically, and only if it differs, because another process may be packing the same library. */
function write(path, text) {
  written.add(path)
  if (existsSync(path) && readFileSync(path, 'utf8') === text) return
  mkdirSync(dirname(path), { recursive: true })
  const temporary = join(dist, `library-${process.pid}.tmp`)
  writeFileSync(temporary, text)
  renameSync(temporary, path)
}
