type Width = 'short' | 'long'

export interface DateNames {
  /** 1 is January. */
  month(month: number, width: Width): string
  /** 1 is Monday. */
  weekday(weekday: number, width: Width): string
  halfDay(isAfternoon: boolean): string
  era(isCommonEra: boolean): string
}

/**
 * The Java connector passes the whole setting to Java as a language. Anything but a language code, even
 * `fr_FR`, therefore selects Java's root locale, which has abbreviated English names.
 */
export function dateNamesOf(locale: string): DateNames {
  const isLanguage =
    /^[a-z]{2,3}$/i.test(locale) && Intl.DateTimeFormat.supportedLocalesOf(locale).length > 0
  const language = isLanguage ? locale : 'en'
  const find = (type: string, epochMs: number, options: Intl.DateTimeFormatOptions): string => {
    const fixed = { timeZone: 'UTC', calendar: 'gregory', numberingSystem: 'latn' }
    const format = new Intl.DateTimeFormat(language, { ...options, ...fixed })
    return format.formatToParts(epochMs).find((part) => part.type === type)?.value ?? ''
  }
  const widthOf = (width: Width): Width => (isLanguage ? width : 'short')
  return {
    month(month, width) {
      const date = Date.UTC(2001, month - 1)
      // Some languages inflect the month within a date. Others then use its number.
      const inDate = find('month', date, { month: widthOf(width), day: 'numeric' })
      if (!/^\d+$/.test(inDate)) return inDate
      return new Date(date).toLocaleString(language, { month: width, timeZone: 'UTC' })
    },
    // 1 January 2001 was a Monday.
    weekday: (weekday, width) =>
      find('weekday', Date.UTC(2001, 0, weekday), {
        weekday: widthOf(width),
        month: 'long',
        day: 'numeric',
      }),
    halfDay: (isAfternoon) =>
      find('dayPeriod', Date.UTC(2001, 0, 1, isAfternoon ? 15 : 9), {
        hour: 'numeric',
        hour12: true,
      }),
    era(isCommonEra) {
      if (!isLanguage) return isCommonEra ? 'CE' : 'BCE'
      return find('era', Date.UTC(isCommonEra ? 2001 : -1), { era: 'short', year: 'numeric' })
    },
  }
}
