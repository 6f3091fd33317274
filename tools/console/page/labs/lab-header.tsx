import { translations } from '../shell/language.js';
import { Link } from '../shell/link.js';
import type { AnyLabTexts } from '#labs/shared/texts/lab-texts.js';

const texts = translations({ all: 'All labs' }, { all: '全部专题' });

export function LabHeader({
  topic,
  question,
  explanation,
}: Pick<AnyLabTexts, 'topic' | 'question' | 'explanation'>) {
  return (
    <header>
      <Link to="/labs">◂ {texts().all}</Link>
      <h1>
        {topic} <span>{question}</span>
      </h1>
      <p class="muted">{explanation}</p>
    </header>
  );
}
