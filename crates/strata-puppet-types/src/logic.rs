//! `and` and `or` for answers that may be unknown, which `None` stands for.

/// Whether all answers are true. One that is false decides, even beside an unknown one.
pub fn all(answers: impl IntoIterator<Item = Option<bool>>) -> Option<bool> {
    let negated = answers.into_iter().map(|answer| answer.map(|is_true| !is_true));
    any(negated).map(|has_false| !has_false)
}

/// Whether any answer is true. One that is true decides, even beside an unknown one.
pub fn any(answers: impl IntoIterator<Item = Option<bool>>) -> Option<bool> {
    let mut result = Some(false);
    for answer in answers {
        match answer {
            Some(true) => return Some(true),
            Some(false) => {}
            None => result = None,
        }
    }
    result
}
