/** Bundles the console's web page. An app's build embeds the result, so the packaged app needs no further files. */
import { basename, dirname } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build } from 'esbuild'

const folder = dirname(fileURLToPath(import.meta.url))

async function bundle(entry, more = {}) {
  const { outputFiles, metafile } = await build({
    absWorkingDir: folder,
    entryPoints: [`src/${entry}`],
    entryNames: '[name]-[hash]',
    outdir: 'assets',
    loader: { '.svg': 'copy' },
    bundle: true,
    format: 'esm',
    target: ['chrome123', 'firefox120', 'safari17.5'],
    minify: true,
    legalComments: 'none',
    metafile: true,
    write: false,
    logLevel: 'warning',
    ...more,
  })
  const [{ path, text }] = outputFiles
  const inputs = Object.keys(metafile.inputs).map((input) => `${folder}/${input}`)
  return { name: `assets/${basename(path)}`, text, inputs }
}

/**
 * Returns the bundled files, keyed by the names they are served under, and the paths of all their source files. The
 * script and the styles are inlined in the HTML, so the first view needs one request. The charts and the SQL editor
 * are loaded on demand.
 */
export async function bundlePage() {
  const [plot, editor, icon, style] = await Promise.all(
    ['parts/plot.ts', 'sql/code-editor.ts', 'icon.svg', 'style.css'].map((entry) => bundle(entry)),
  )
  const loadedLater = {
    name: 'loaded-later',
    setup({ onResolve }) {
      onResolve({ filter: /\/plot\.ts$/ }, () => ({ path: `/${plot.name}`, external: true }))
      onResolve({ filter: /\/code-editor\.ts$/ }, () => ({ path: `/${editor.name}`, external: true }))
    },
  }
  const main = await bundle('main.ts', { plugins: [loadedLater] })
  if (/<!--|<\/(script|style)/i.test(main.text + style.text)) throw new Error('the bundle cannot be part of a page')
  const page = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Ottla</title>
<link rel="icon" href="/${icon.name}">
<style>${style.text}</style>
<script type="module" blocking="render">${main.text}</script>
<noscript>The console needs JavaScript.</noscript>
`
  return {
    files: { 'index.html': page, [plot.name]: plot.text, [editor.name]: editor.text, [icon.name]: icon.text },
    inputs: [plot, editor, icon, style, main].flatMap(({ inputs }) => inputs),
  }
}
