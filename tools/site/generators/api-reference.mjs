// Writes the API reference to dist/api, and its entries for the manual's search to dist/symbols.json.
import { readFileSync, realpathSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  Application,
  Comment,
  CommentTag,
  Converter,
  ReflectionKind as Kind,
  KindRouter,
  makeRecursiveVisitor,
  TypeScript,
} from 'typedoc'

const readJson = (file) => JSON.parse(readFileSync(file, 'utf8'))
const { root, base, modules, CONSTRUCTED_CLASSES } = readJson('dist/site.json')

// TypeDoc shows every export of a file, so it gets files that export only the public names.
const files = modules.map(({ source, publicNames }, index) => {
  const file = `dist/module-${index}.mts`
  writeFileSync(file, `export { ${publicNames.join(', ')} } from ${JSON.stringify(realpathSync(source))}`)
  return realpathSync(file)
})
const compilerOptions = { composite: false, types: ['node'], typeRoots: [join(root, 'node_modules/@types')] }
writeFileSync(
  'dist/tsconfig.json',
  JSON.stringify({ extends: join(root, 'tsconfig.base.json'), compilerOptions, files }),
)

const TASK_ORDER = [
  ...['Connecting and logging in', 'Producing', 'Consuming', 'Queues', 'Serializing'],
  ...['Operators and their options', 'Windows and time', 'Writing processors', 'State stores', 'Defining a plug-in'],
]

const app = await Application.bootstrapWithPlugins({
  name: 'Ottla API reference',
  entryPoints: files,
  sortEntryPoints: false,
  tsconfig: 'dist/tsconfig.json',
  // The plug-in adds pages for types that signatures use but modules do not export, such as that of `admin.topics`.
  plugin: ['typedoc-plugin-missing-exports'],
  placeInternalsInOwningModule: true,
  externalPattern: ['**/node_modules/**', '**/generated/**'],
  excludeExternals: true,
  excludeInternal: true,
  excludeProtected: true,
  skipErrorChecking: true,
  disableSources: true,
  readme: 'none',
  router: 'ottla',
  sluggerConfiguration: { lowercase: false },
  groupOrder: ['Main entry points', ...TASK_ORDER, 'Constructors', 'Functions', 'Classes', '*', 'Not exported'],
  useFirstParagraphOfCommentAsSummary: true,
  includeHierarchySummary: false,
  navigation: { includeGroups: true, includeFolders: false },
  navigationLinks: { Manual: `${base}docs/` },
  favicon: 'icon.svg',
})

/** The ids of all classes. TypeDoc reports a class as an interface if only its type is exported. */
const classes = new Set()

/** The source file of each declaration, by its id. */
const sourceFiles = new Map()

/** Gives pages addresses such as `client/class-Producer.html`. */
class Router extends KindRouter {
  getIdealBaseName({ id, kind, name, parent }) {
    if (kind === Kind.Module) return `${name.replace('@ottla/', '')}/index`
    const prefix = { [Kind.TypeAlias]: 'type', [Kind.Variable]: 'constant' }[kind] ?? Kind[kind].toLowerCase()
    const start = parent.kindOf(Kind.Module)
      ? this.getIdealBaseName(parent).replace(/index$/, '')
      : `${this.getIdealBaseName(parent)}.`
    return `${start}${classes.has(id) ? 'class' : prefix}-${name}`
  }
}
const router = new Router(app)
app.renderer.defineRouter('ottla', Router)

const commentOf = (symbol) => symbol.comment ?? symbol.signatures?.[0]?.comment ?? symbol.getSignature?.comment
const listSymbols = (project) => project.children.flatMap((module) => module.children ?? [])

app.converter.on(Converter.EVENT_CREATE_DECLARATION, (context, symbol) => {
  const declaration = context.getSymbolFromReflection(symbol)?.declarations?.[0]
  if (declaration && TypeScript.isClassDeclaration(declaration)) classes.add(symbol.id)
  if (declaration) sourceFiles.set(symbol.id, declaration.getSourceFile().fileName)
  const module = modules[files.indexOf(declaration?.fileName)]
  if (module === undefined) return
  symbol.name = module.name
  const link = module.guide === undefined ? '' : ` [Read the guide](${module.guide}) first.`
  symbol.comment = new Comment([{ kind: 'text', text: module.summary + link }])
})

// The priorities run these two listeners before and after the plug-in adds its types.
let exported
app.converter.on(
  Converter.EVENT_RESOLVE_BEGIN,
  ({ project }) => {
    exported = new Set(listSymbols(project))
  },
  Infinity,
)
app.converter.on(
  Converter.EVENT_RESOLVE_BEGIN,
  ({ project }) => {
    for (const symbol of listSymbols(project)) {
      const isConstructed = CONSTRUCTED_CLASSES.includes(symbol.name) || /Error$|^KafkaJS/.test(symbol.name)
      if (!isConstructed)
        for (const member of symbol.getChildrenByKind(Kind.Constructor)) project.removeReflection(member)
    }
    const used = findUsedSymbols(project)
    for (const symbol of listSymbols(project)) {
      const { internalNames, groups } = modules.find(({ name }) => name === symbol.parent.name)
      // The type `typeof module` would repeat a whole module under the path of its file.
      const isRepeated = symbol.kindOf(Kind.SomeModule) && !exported.has(symbol)
      if (!used.has(symbol) || isRepeated || internalNames.includes(symbol.name)) project.removeReflection(symbol)
      else if (!exported.has(symbol)) addToGroup(symbol, 'Not exported')
      else if (groups !== undefined) addToGroup(symbol, findGroup(symbol, groups))
      else if (commentOf(symbol)?.getTag('@example')) addToGroup(symbol, 'Main entry points')
    }
  },
  -1,
)

/** Returns the exports, and the types that their visible members refer to in at most two steps. */
function findUsedSymbols(project) {
  const used = new Set(exported)
  const visitor = makeRecursiveVisitor({ reference: ({ reflection }) => reflection && used.add(reflection) })
  const members = Object.values(project.reflections)
  const isUsed = (member) => member !== undefined && (used.has(member) || isUsed(member.parent))
  for (let step = 0; step < 2; step += 1) {
    for (const { type, extendedTypes = [] } of members.filter(isUsed)) {
      for (const each of [type, ...extendedTypes]) each?.visit(visitor)
    }
  }
  return used
}

function findGroup(symbol, { main, tasks }) {
  if (main.includes(symbol.name)) return 'Main entry points'
  // A name that an earlier module exports too is a reference to that one.
  const { id } = symbol.isReference() ? symbol.getTargetReflectionDeep() : symbol
  const file = sourceFiles.get(id)?.slice(root.length) ?? ''
  return tasks.find(([, pattern]) => new RegExp(pattern).test(`${file}#${symbol.name}`))[0]
}

function addToGroup(symbol, text) {
  if (commentOf(symbol) === undefined) symbol.comment = new Comment()
  commentOf(symbol).blockTags.push(new CommentTag('@group', [{ kind: 'text', text }]))
}

const project = await app.convert()
if (project) await app.generateDocs(project, 'dist/api')
if (!project || app.logger.hasErrors()) process.exit(1)

const pages = router
  .buildPages(project)
  .slice(1)
  .map(({ url, model }) => {
    const members = (model.children ?? []).filter((member) => member.kindOf(Kind.Method) && !member.inheritedFrom)
    const passages = [model, ...members].map((symbol) => ({
      id: router.getAnchor(symbol) ?? '',
      title: symbol.name,
      titles: ['API', ...(model.kindOf(Kind.Module) ? [] : [symbol.parent.getFullName(' ')])],
      text: Comment.combineDisplayParts(commentOf(symbol)?.getShortSummary(true)),
    }))
    return { url: `api/${url}`, passages }
  })
writeFileSync('dist/symbols.json', JSON.stringify(pages))
