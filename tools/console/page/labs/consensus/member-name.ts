import { translations } from '../../shell/language.js';

const texts = translations({ customer: 'customer' }, { customer: '顾客' });

/** The customer is no process, and has a name in each language. */
export function memberName(name: string): string {
  return name === 'customer' ? texts().customer : name;
}
