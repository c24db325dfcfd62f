/** Finds the repository that a release comes from, and makes packed packages refer to it. */
import { spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join, posix, sep } from 'node:path'
import { root } from '../workspace.mjs'
import { readJson } from './packages.mjs'

/** Matches a code block, a code span, or a link. Code comes first, so that nothing in it is taken for a link. */
const CODE_OR_LINK = /^ *```[\s\S]*?^ *```|`[^`\n]*`|(!\[[^\]]*)?\]\(([^)\s]+)/gm

/**
 * Returns the repository of the GitHub workflow or of the remote `origin`, if there is one. It has a `webUrl` only on
 * GitHub, because other hosts have other addresses for their files.
 */
export function findRepository() {
  const { GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: name } = process.env
  if (server && name) return describeGitHub(`${new URL(server).origin}/${name}`)
  // Without --git-dir, a copy of the sources inside another project would get that project's remote.
  const args = ['--git-dir', join(root, '.git'), 'config', '--get', 'remote.origin.url']
  return parseRemote(spawnSync('git', args, { encoding: 'utf8' }).stdout?.trim() ?? '')
}

/** Keeps only the host and path of a remote, because its login and query can hold a token. A local path has no address. */
export function parseRemote(remote) {
  const address = remote.includes('://') ? remote : remote.replace(/^([^/:]{2,}):\/?/, 'ssh://$1/')
  if (!/^(https?|ssh):\/\//.test(address) || !URL.canParse(address)) return undefined
  const { protocol, host, hostname, pathname, search, hash } = new URL(address)
  // A password with an unescaped `/`, `?` or `#` is parsed as the host and the parts after it.
  if (`${pathname}${search}${hash}`.includes('@')) return undefined
  if (hostname === 'github.com') return describeGitHub(`https://github.com${pathname.replace(/(\.git)?\/*$/, '')}`)
  // A name without a dot, such as an alias in ~/.ssh/config, means nothing on other machines.
  return hostname.includes('.') ? { url: `git+${protocol}//${host}${pathname}` } : undefined
}

function describeGitHub(webUrl) {
  return { url: `git+${webUrl}.git`, webUrl }
}

/** Updates the manifest and the README of a package that was extracted to `unpacked`. */
export function linkToRepository(unpacked, { folder }, { url, webUrl }, commit = 'HEAD') {
  const directory = folder.replaceAll(sep, '/')
  const [manifest, readme] = ['package.json', 'README.md'].map((name) => join(unpacked, name))
  // npm's provenance compares this field with the repository whose workflow publishes.
  const repository = { type: 'git', url, directory }
  writeFileSync(manifest, `${JSON.stringify({ ...readJson(manifest), repository }, null, 2)}\n`)
  if (webUrl === undefined) return
  const linked = readFileSync(readme, 'utf8').replace(CODE_OR_LINK, (whole, image, target) =>
    target === undefined || /^(#|[a-z]+:)/.test(target)
      ? whole
      : `${image ?? ''}](${webUrl}/${image ? 'raw' : 'blob'}/${commit}/${posix.join(directory, target)}`,
  )
  writeFileSync(readme, installByName(linked))
}

/** A reader of the registry's page has no clone. */
function installByName(readme) {
  return readme
    .replace(/node \/path\/to\/clone\/tools\/workspace\/add\.mjs((?: [\w@/-]+)+)(?: +#.*)?/g, 'npm install$1')
    .replace(/pnpm pack && (npm install --global) \.\/([\w-]+)-\*\.tgz/g, '$1 $2')
}
