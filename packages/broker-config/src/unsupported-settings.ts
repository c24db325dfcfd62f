import type { SettingTexts } from '@ottla/platform/config'
import { brokerSettingOf } from './definitions.ts'

/**
 * Finds unsupported settings that are dangerous to ignore. A broker that should check certificates but serves every
 * client is worse than one that does not start.
 */
export function rejectedSettings(texts: SettingTexts): { name: string; text: string; because: string }[] {
  return [...texts].flatMap(([name, text]) => {
    const refusal = brokerSettingOf(name)?.setting.refusal
    return refusal?.when(text) ? [{ name, text, because: refusal.because }] : []
  })
}
