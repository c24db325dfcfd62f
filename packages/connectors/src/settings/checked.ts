import {
  ConfigError,
  type ConnectorContext,
  defineSink,
  defineSource,
  type SettingProblems,
  type SettingsOf,
  type SettingsShape,
  type SinkDefinition,
  type SinkPlugin,
  type SourceDefinition,
  type SourcePlugin,
} from '@ottla/connect'

interface Checks<Shape extends SettingsShape> {
  readonly settings: Shape
  /**
   * The prefixes of the Java connector's settings. A setting with one of them is rejected unless `settings` declares
   * it.
   */
  readonly prefixes: readonly string[]
  /** Matches settings that the connector passes unchanged to a client. */
  readonly passedOn?: RegExp
  validate?(
    settings: SettingsOf<Shape>,
    context: ConnectorContext,
  ): SettingProblems | undefined | Promise<SettingProblems | undefined>
}

const version = '0.1.0'

/** Matches settings that the worker reads, and Confluent's license settings, which do not affect data. */
const foreign =
  /^(name$|topics(\.regex)?$|(connector|tasks?|errors|confluent|topic\.creation|offsets\.storage)\.|(key|value|header)\.converter|transforms|predicates|(producer|consumer|admin)\.override\.|exactly\.once\.|transaction\.boundary|config\.action\.)/

/** Defines a source that rejects or logs every setting that it does not support. */
export function checkedSource<Shape extends SettingsShape>(
  definition: Omit<SourceDefinition<Shape>, 'version'> & Checks<Shape>,
): SourcePlugin {
  return defineSource({ ...definition, ...checksOf(definition, definition.start) })
}

/** Defines a sink that rejects or logs every setting that it does not support. It runs `tasks.max` tasks. */
export function checkedSink<Shape extends SettingsShape>(
  definition: Omit<SinkDefinition<Shape>, 'version'> & Checks<Shape>,
): SinkPlugin {
  return defineSink({
    tasks: (_settings, tasksMax) => Array.from({ length: tasksMax }, () => ({})),
    alterOffsets: () => true,
    ...definition,
    ...checksOf(definition, definition.start),
  })
}

/**
 * Builds `validate` and `start`. Tasks validate their settings too, because a config stored by a Java worker never
 * passed this `validate`.
 */
function checksOf<Shape extends SettingsShape, Context extends ConnectorContext, Task>(
  checks: Checks<Shape>,
  start: (settings: SettingsOf<Shape>, context: Context) => Task | Promise<Task>,
) {
  const undeclared = ({ properties }: ConnectorContext) =>
    Object.keys(properties).filter(
      (name) =>
        !Object.hasOwn(checks.settings, name) &&
        !foreign.test(name) &&
        !checks.passedOn?.test(name) &&
        properties[name]?.trim(),
    )
  const validate = async (settings: SettingsOf<Shape>, context: ConnectorContext): Promise<SettingProblems> => {
    const refused = undeclared(context).filter((name) => checks.prefixes.some((prefix) => name.startsWith(prefix)))
    return {
      ...Object.fromEntries(refused.map((name) => [name, `${name} is not supported by this connector`])),
      ...(await checks.validate?.(settings, context)),
    }
  }
  return {
    version,
    validate,
    start: async (settings: SettingsOf<Shape>, context: Context) => {
      const problems = Object.values(await validate(settings, context)).filter((problem) => problem !== undefined)
      if (problems.length > 0) throw new ConfigError(problems.join('; '))
      const unknown = undeclared(context)
      if (unknown.length > 0)
        context.logger.warn({ settings: unknown }, 'these settings are unknown and have no effect')
      return start(settings, context)
    },
  }
}
