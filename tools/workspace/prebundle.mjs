/**
 * Builds the module that a package.json names under `prebundled` as one script, together with the dependencies listed
 * there. The published package does not install those. All its formats share the script, which is in dist/cjs.
 */
import { isBuiltin } from 'node:module'
import { basename, join } from 'node:path'
import { build } from 'esbuild'
// @boundaries-ignore The bundler is a build script, which app-kit does not export.
import { collectLicenses } from '../../packages/app-kit/bundle.mjs'

/** The MongoDB driver loads these only for settings that need them, if the user has installed them. */
const OPTIONAL_PACKAGES = ['@mongodb-js/zstd', 'snappy', 'kerberos', '@aws-sdk/credential-providers']

/** Returns the script's file name if an import, as esbuild describes it, refers to the prebundled module. */
export function findPrebundle({ folder, prebundled }, { resolveDir, path }) {
  if (prebundled === undefined || join(resolveDir, path) !== join(folder, 'src', `${prebundled.module}.ts`))
    return undefined
  return `${basename(prebundled.module)}.cjs`
}

/** Returns the script and the licenses of its contents, as esbuild's output files. */
export async function buildPrebundle({ folder, prebundled, dependencies, optionalDependencies }) {
  const installed = Object.keys({ ...dependencies, ...optionalDependencies }).filter(
    (name) => !prebundled.dependencies.includes(name),
  )
  const external = [...installed, ...OPTIONAL_PACKAGES]
  const isExternal = (path) => isBuiltin(path) || external.some((name) => `${path}/`.startsWith(`${name}/`))
  // jest does not support `import()` without a flag. It remains only for computed paths, such as those of plug-ins.
  const setup = ({ onResolve, onLoad }) => {
    onResolve({ filter: /^[^./]/ }, ({ path, kind }) => {
      if (!isExternal(path)) return undefined
      return kind === 'dynamic-import' ? { path, namespace: 'required' } : { path, external: true }
    })
    onLoad({ filter: /./, namespace: 'required' }, ({ path }) => ({ contents: `module.exports = require('${path}')` }))
  }
  const { outputFiles, metafile } = await build({
    absWorkingDir: folder,
    entryPoints: [`src/${prebundled.module}.ts`],
    outfile: `dist/cjs/${basename(prebundled.module)}.cjs`,
    bundle: true,
    platform: 'node',
    target: 'node26',
    format: 'cjs',
    define: { 'import.meta.url': 'undefined' },
    plugins: [{ name: 'installed packages', setup }],
    minifySyntax: true,
    minifyWhitespace: true,
    lineLimit: 200,
    legalComments: 'none',
    metafile: true,
    write: false,
  })
  const text = collectLicenses(folder, Object.keys(metafile.inputs))
  return [...outputFiles, { path: join(folder, 'dist/cjs/third-party-licenses.txt'), text }]
}
