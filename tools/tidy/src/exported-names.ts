import { type Tree, withoutComments } from './tree.ts'

const DECLARATION =
  /^export (?:declare |abstract |async )*(?:function\*?|class|interface|type|(?:const )?enum|namespace|const|let|var|(?:type )?\* as) ([\w$]+)/
const LIST = /^export (?:type |const )?\{([^}]*)\}/
const STAR = /^export (?:type )?\* from '([^']+)'/

/**
 * Returns the values and types that a source file exports. The compiler would need many seconds for this, so the
 * patterns rely on the formatter's layout. A statement that they do not cover is an error.
 */
export function readExportedNames(tree: Tree, path: string, visited = new Set<string>()): string[] {
  if (visited.has(path)) return []
  visited.add(path)
  const text = tree.sources.get(path)?.text
  if (text === undefined)
    throw new Error(`Cannot list the exports of ${path}: it is not a source file of the workspace.`)
  return [...text.matchAll(/^export /gm)].flatMap(({ index }) => {
    const statement = text.slice(index)
    if (statement.startsWith('export default ')) return ['default']
    const name = DECLARATION.exec(statement)?.[1]
    if (name !== undefined) return [name]
    const list = LIST.exec(statement)?.[1]
    if (list !== undefined) return withoutComments(list).match(/[\w$]+(?=\s*(,|$))/g) ?? []
    const from = STAR.exec(statement)?.[1]
    if (from === undefined) throw new Error(`${path}: write "${statement.split('\n', 1)}" as export { NAME }.`)
    return readExportedNames(tree, tree.resolve(path, from) ?? from, visited).filter((each) => each !== 'default')
  })
}
